namespace Akka.Sessions.Node;

/// <summary>What one life of this node leaves to the next one in the same process.</summary>
/// <param name="Counters">The counters, which go on counting.</param>
/// <param name="Lives">What this node had in its lives so far, the earliest life first.</param>
/// <param name="IsDrained">Somebody has drained this node, and has not resumed it.</param>
internal sealed record RestartState(SessionCounters Counters, IReadOnlyList<PreviousIncarnation> Lives, bool IsDrained);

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
