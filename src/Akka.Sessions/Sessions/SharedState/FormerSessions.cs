namespace Akka.Sessions.SharedState;

/// <summary>What this node had before its present life. It brings these sessions along when it joins a cluster.</summary>
internal abstract record FormerSessions
{
    public abstract int LiveCount { get; }

    /// <summary>Returns how a session has ended, under its last id; null if it may live.</summary>
    /// <remarks>
    /// A session that only changed its id has not ended. If this node brought just that change, the other members would look for the
    /// session under its new id, but have no content there. Perhaps no browser even got the new id.
    /// </remarks>
    protected SessionEnd? FinalEndOf(SessionState state)
    {
        var end = state.End;
        for (var hops = 0; hops < SessionRequest.MaxHops && end is { IsInvalidated: false, Move: { } move }; hops++)
            end = EndOf(move.Target);
        return end is { Move: null } or { IsInvalidated: true } ? end : null;
    }

    protected abstract SessionEnd? EndOf(SessionId id);
}

/// <summary>What an earlier life of this node, in the same process, had when it was removed from its cluster.</summary>
/// <param name="Sessions">Its sessions as last published.</param>
/// <param name="Contact">When it last knew everything that the others knew.</param>
internal sealed record PreviousIncarnation(SessionHandles Sessions, LastContact? Contact) : FormerSessions
{
    public override int LiveCount => Sessions.LiveCount;

    /// <summary>Whether all its sessions may return. They may not if some could have ended elsewhere since.</summary>
    public bool MayReturnWhole(View view, Moment now, TimeSpan limit) => Contact?.IsRecentFor(view, now, limit) ?? false;

    /// <summary>The sessions to bring along: all, or only ended ones, which can't bring anything back to life.</summary>
    /// <remarks>The order is the same in every process, so that the simulation can repeat a run.</remarks>
    public IEnumerable<SessionHandle> ToBring(bool isWhole) =>
        Sessions.All.Where(handle => isWhole || FinalEndOf(handle.State) is not null).OrderBy(handle => StableHash.Of(handle.Id));

    protected override SessionEnd? EndOf(SessionId id) => Sessions.TryGet(id, out var handle) ? handle.State.End : null;
}

/// <summary>What an earlier process has left in the node's folder.</summary>
/// <param name="States">Its sessions, live and ended.</param>
/// <param name="Summary">How current they are.</param>
internal sealed record StoredSessions(IReadOnlyDictionary<SessionId, SessionState> States, FolderSummary Summary) : FormerSessions
{
    public override int LiveCount { get; } = States.Count(session => SessionHandle.IsLive(session.Value) && !session.Key.IsOfApplication);

    /// <summary>
    /// The sessions to bring along: all, or only invalidated ones. The id of a session that expired long ago may be in use again.
    /// </summary>
    /// <param name="isWhole">Whether all sessions may return.</param>
    /// <param name="clock">Its wall time says how long a session has been idle, because the node was off meanwhile.</param>
    public IEnumerable<SessionPiece> ToBring(bool isWhole, TimeProvider clock) => States
        .Where(session => isWhole || FinalEndOf(session.Value) is { IsInvalidated: true })
        .Select(session => new SessionPiece(session.Key, session.Value) { IdleFor = session.Value.IdleAt(clock.GetUtcNow()) });

    protected override SessionEnd? EndOf(SessionId id) => States.GetValueOrDefault(id)?.End;
}
