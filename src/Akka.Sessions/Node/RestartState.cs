namespace Akka.Sessions.Node;

/// <summary>What one life of this node leaves to the next one. A new process has only what is in its folder.</summary>
/// <param name="Counters">The counters, which go on counting.</param>
/// <param name="Lives">What this node had in its lives so far, the earliest life first.</param>
/// <param name="IsDrained">Somebody has drained this node, and has not resumed it.</param>
internal sealed record RestartState(SessionCounters Counters, IReadOnlyList<FormerSessions> Lives, bool IsDrained)
{
    /// <inheritdoc cref="SharedNodeState.HasFolder"/>
    public bool HasFolder { get; private init; }

    /// <summary>Returns what a life leaves that has ended.</summary>
    public static RestartState After(SharedNodeState life) =>
        new(life.Counters, [.. life.Former, new PreviousIncarnation(life.Sessions, life.Contact)], life.IsDrained)
        {
            HasFolder = life.HasFolder,
        };

    /// <summary>Returns what a process with a folder begins with.</summary>
    public static RestartState FromFolder(StoredSessions? stored) =>
        new(new(), stored is null ? [] : [stored], IsDrained: false) { HasFolder = true };
}

/// <summary>What has ended a life of this node.</summary>
internal enum EndCause
{
    /// <summary>The cluster has removed the node, or the node has downed itself.</summary>
    Removed,

    /// <summary>Somebody told the node to leave, so it must not come back by itself.</summary>
    Left,

    /// <summary>Code in this process has ended the actor system.</summary>
    Terminated,

    /// <summary>Akka.NET has ended the actor system, for example because of a certificate.</summary>
    Failed,
}
