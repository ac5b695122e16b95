namespace Akka.Sessions.Expiry;

/// <summary>Remembers ended sessions and removed attributes until nothing late can bring them back, and then forgets them.</summary>
internal sealed class TombstoneCleanup(GroupContext group, HeldSessions held, MemberStreams streams) : GroupPart(group)
{
    // The blind ends of dozens of members must leave room for the ends of sessions that have existed.
    private const int TombstonesPerBlindEnd = 100;

    private readonly Tombstones _ends = new(
        group.Node.Settings.MaxTombstones, new[] { group.Node.Settings.TombstoneRetention, group.Node.Settings.LeastEndRetention }.Max());

    // Apart from the ends: an application may remove an attribute with every request, and ends are sometimes remembered for longer.
    private readonly Tombstones _removals = new(group.Node.Settings.MaxTombstones, group.Node.Settings.TombstoneRetention);

    // How often this member has sent the end of an id without having found a session. Each time adds a tombstone on all members.
    private readonly Dictionary<SessionId, int> _blind = [];
    private int _blindCount;
    private bool _isLogged;

    /// <summary>The number of ends and removals that are remembered.</summary>
    public int Count => _ends.Count + _removals.Count;

    /// <summary>
    /// Returns whether there is room for the end of a session that was not found (<see cref="InvalidateRequest.IsBlind"/>), and counts it.
    /// Anybody can make up ids, and their ends must not push out others.
    /// </summary>
    public bool TryAdmitBlindEnd(SessionId id)
    {
        if (_blindCount >= Settings.MaxTombstones / TombstonesPerBlindEnd || _ends.Count >= Settings.MaxTombstones) return false;
        _blind[id] = _blind.GetValueOrDefault(id) + 1;
        _blindCount++;
        return true;
    }

    public void OnNoted(TombstoneNoted noted)
    {
        if ((noted.Tombstone.Removed is null ? _ends : _removals).Add(noted.Tombstone) is not { } dropped) return;
        // Once between two ticks: over the limit, every new one drops another.
        if (!_isLogged) Log.TombstoneDroppedEarly(Settings.MaxTombstones);
        _isLogged = true;
        Forget(dropped);
    }

    /// <param name="mayForgetEnds">No member may come back that has not heard of the ends. Removals don't matter then: a member that was
    /// away for longer than they are remembered brings only ended sessions.</param>
    public void OnTime(bool mayForgetEnds)
    {
        _isLogged = false;
        foreach (var id in _ends.TakeHeard(streams.HasEveryone, Now)) held.Tell(id, ForgetContentRequest.Instance);
        _removals.TakeHeard(streams.HasEveryone, Now);
        ForgetWhatIsDue(_removals);
        if (mayForgetEnds) ForgetWhatIsDue(_ends);
    }

    private void ForgetWhatIsDue(Tombstones tombstones)
    {
        foreach (var tombstone in tombstones.TakeForgettable(streams.HasEveryone, SentByNow, Now)) Forget(tombstone);
    }

    // Returns how far each stream was sent; null while a member cannot be reached. An origin says itself how much it has sent. If it has
    // left, batches that wait behind a gap are in no cursor, but may be all that is left.
    private StreamCursor[]? SentByNow() => View.ReachableOthers.Length < View.Others.Length
        ? null
        : [new(streams.Own, streams.Published), .. streams.Inboxes.Values.Select(SentIn)];

    private StreamCursor SentIn(Inbox inbox) => new(
        inbox.Stream,
        Math.Max(streams.IsDeparted(inbox.Stream) ? inbox.LastKnown : 0, streams.Cursors.Furthest(inbox.Stream, View)));

    private void Forget(Tombstone tombstone)
    {
        if (tombstone.Removed is { } removed) held.Tell(tombstone.Id, new ForgetRemovedRequest(removed));
        // The session is in use just now, so its end is remembered for another retention.
        else if (!held.TryForget(tombstone.Id)) Port.ToSelf(new TombstoneNoted(tombstone));
        else if (_blind.Remove(tombstone.Id, out var count)) _blindCount -= count;
    }
}
