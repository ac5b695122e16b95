namespace Akka.Sessions.SharedState;

/// <summary>What an earlier life of this node, in the same process, had when it was removed from its cluster.</summary>
/// <param name="Sessions">Its sessions as last published.</param>
/// <param name="Contact">When it last knew everything that the others knew.</param>
internal sealed record PreviousIncarnation(SessionHandles Sessions, LastContact? Contact)
{
    /// <summary>Whether all its sessions may return. They may not if some could have ended elsewhere since.</summary>
    public bool MayReturnWhole(View view, Moment now, TimeSpan limit) => Contact?.IsRecentFor(view, now, limit) ?? false;

    /// <summary>The sessions to bring along: all, or only ended ones, which can't bring anything back to life.</summary>
    /// <remarks>The order is the same in every process, so that the simulation can repeat a run.</remarks>
    public IEnumerable<SessionHandle> ToBring(bool isWhole) =>
        Sessions.All.Where(handle => isWhole || IsOver(handle)).OrderBy(handle => StableHash.Of(handle.Id));

    // A session that only changed its id has not ended. If this node brought just that change, the others would look for the session under
    // its new id, but have no content there. Perhaps no browser even got the new id.
    private bool IsOver(SessionHandle handle)
    {
        for (var hops = 0; hops < SessionRequest.MaxHops && handle.State.End is { IsInvalidated: false, Move: { } move }; hops++)
        {
            if (!Sessions.TryGet(move.Target, out var next)) return false;
            handle = next;
        }

        return handle.State.End is { Move: null } or { IsInvalidated: true };
    }
}

/// <summary>
/// The last moment at which a member knew everything that the others knew. It may not have heard of sessions that ended elsewhere later.
/// The others, once they have removed it, forget such ends when their retention is over.
/// </summary>
/// <param name="At">When every member could be reached, and nothing was missing.</param>
/// <param name="With">The members at that moment.</param>
/// <param name="Partings">For each member that went without leaving, by address: the last such moment before it went.</param>
internal sealed record LastContact(Moment At, View With, IReadOnlyDictionary<string, Moment> Partings)
{
    /// <summary>
    /// Whether the others still remember every end that this member has not heard of. If none of the members it knew last is in this
    /// cluster, the two may have removed each other long before, and that moment counts. Members that crashed long ago, and are not in this
    /// cluster, don't matter.
    /// </summary>
    /// <param name="others">The cluster that this member has come back to.</param>
    /// <param name="now">The current time.</param>
    /// <param name="limit">How long ends are certainly remembered.</param>
    public bool IsRecentFor(View others, Moment now, TimeSpan limit) =>
        now.Since(others.Others.Any(member => With.Contains(member.Id)) ? At : BeforePartingWith(others)) < limit;

    private Moment BeforePartingWith(View others) => others.Others
        .Where(member => Partings.ContainsKey(member.Id.Address))
        .Select(member => Partings[member.Id.Address])
        .Append(At)
        .MinBy(moment => moment.Uptime);
}
