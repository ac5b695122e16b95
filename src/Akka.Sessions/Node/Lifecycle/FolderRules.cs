namespace Akka.Sessions.Lifecycle;

/// <summary>
/// Decides whether the sessions in a node's folder return. As for a removed node, they do if a member still knows every end that they have
/// missed. After a stop of all nodes there is no such member. Then the nodes wait for each other, the node with the latest folder goes
/// first, and the other nodes return to it. A node without a folder takes part, because it may be the member that a folder returns to.
/// </summary>
/// <param name="folder">What this node's folder has; null if there is nothing.</param>
/// <param name="timeouts">How long to wait for other nodes, and how long ends are known.</param>
internal sealed class FolderRules(FolderSummary? folder, LifecycleTimeouts timeouts)
{
    // The ends that this process has got when it first had all sessions. It keeps them for a whole retention, however old they are.
    private KnownEnds? _inherited;
    private TimeSpan? _forgettingSince;
    private TimeSpan? _waitingSince;
    private TimeSpan? _halfSince;
    private FolderVerdict? _lastVerdict;

    /// <summary>What to do with the folder; null while that is unknown, and once it is done. It may change until then.</summary>
    public FolderVerdict? Verdict { get; private set; }

    /// <summary>Why there is no verdict yet.</summary>
    public string? Awaited { get; private set; }

    /// <summary>What this node tells other nodes.</summary>
    public FolderState State { get; private set; } = new(folder, null);

    public void BeginLife() => (Verdict, Awaited, State) = (null, null, State with { Ends = null });

    public void Decide(KnownNodes nodes, OwnCluster here, TimeSpan now)
    {
        (Verdict, Awaited) = (null, null);
        if (here.IsWhole)
        {
            State = new(null, EndsOfWhole(nodes, here, now));
        }
        else if (State.Waiting is { } waiting && here.Oldest is not null)
        {
            Verdict = Judge(waiting, nodes, here, now);
            _lastVerdict = Verdict ?? _lastVerdict;
        }
    }

    private KnownEnds? EndsOfWhole(KnownNodes nodes, OwnCluster here, TimeSpan now)
    {
        var oldest = here.WallTime - timeouts.Remembered;
        if (now - _forgettingSince >= timeouts.Remembered) return new(oldest, []);
        var members = MembersOf(nodes, here, now);
        KnownEnds[] theirs = [.. members.Select(member => member.State?.Ends).OfType<KnownEnds>()];
        if (_lastVerdict is { } verdict) _inherited ??= verdict.Ends;
        else if (here.IsReady || Array.TrueForAll(members, member => member.State is not null)) _inherited ??= Common(theirs, here);
        if (_inherited is null) return null;
        if (Array.Exists(theirs, ends => !ends.IsFresh)) _inherited = _inherited with { IsFresh = false };
        // A fresh node has nothing to forget while it waits for the folders of other nodes.
        if (here.IsReady || !_inherited.IsFresh) _forgettingSince ??= now;
        return _inherited;
    }

    // A joining node gets each part of the sessions from any one of these members.
    private static KnownEnds Common(KnownEnds[] sources, OwnCluster here) => new(
        sources.Select(ends => ends.Since).DefaultIfEmpty(here.WallTime).Max(),
        [.. sources.SelectMany(ends => ends.Members).Distinct().Take(ClusterEvidence.MostItems)])
    {
        IsFresh = Array.TrueForAll(sources, ends => ends.IsFresh),
    };

    private FolderVerdict? Judge(FolderSummary own, KnownNodes nodes, OwnCluster here, TimeSpan now)
    {
        var members = MembersOf(nodes, here, now);
        var running = Array.FindAll(members, member => member.State?.Ends is not null);
        var holders = running.Select(member => ClusterEvidence.HashOf(member.Id)).ToArray();
        var knowing = Array.FindAll(running, member => member.State!.Ends is { } ends
            && own.IsRecentFor(ends with { Members = [.. holders, .. ends.Members] }));
        if (knowing.Length > 0) return Follow(knowing, isRecent: true);
        if (Array.Find(members, member => member.State is null or (null, null)) is { } silent)
            return Await($"the node at {ListedNodes.PlaceOf(silent.Id.Address)} has not said yet how current its sessions are");
        var later = Array.FindAll(running, member => !member.State!.Ends!.IsFresh);
        return later.Length > 0 ? Follow(later, isRecent: false) : Resume(own, members, nodes, here, now);

        FolderVerdict Follow(Member[] sources, bool isRecent) => new(
            isRecent,
            [.. sources.Select(member => member.Id)],
            Common([.. sources.Select(member => member.State!.Ends!)], here) with { IsFresh = false });
    }

    private FolderVerdict? Resume(FolderSummary own, Member[] members, KnownNodes nodes, OwnCluster here, TimeSpan now)
    {
        (MemberId Id, FolderSummary Folder)[] folders =
        [
            (nodes.Self.Member, own),
            .. members.Where(member => member.State!.Waiting is not null).Select(member => (member.Id, member.State!.Waiting!)),
        ];
        var first = FirstOf(folders);
        var (present, absent) = (members.Length + 1, AbsentBeside(first.Folder, members.Length + 1, nodes, here, now));
        // Fewer than half of the nodes can't rule out that the other nodes have resumed, and run, without them.
        _halfSince = absent > present ? null : _halfSince ?? now;
        if (absent > 0 && !(now - _halfSince >= timeouts.Long))
        {
            return Await($"all nodes have stopped, and only {present} of {present + absent} are back. The other nodes may have later "
                + "sessions in their folders. Start them, or remove them from the list. "
                + $"Half of the nodes resume after {timeouts.Long.TotalSeconds:0} s, and fewer never do");
        }

        if (first.Id != nodes.Self.Member)
            return Await($"the node at {ListedNodes.PlaceOf(first.Id.Address)} has the latest folder, and brings its sessions first");
        return new(IsRecent: true, [], own.Ends with { IsFresh = false }) { MissingFolders = present + absent - folders.Length };
    }

    // The latest folder knows most ends. But if two clusters ran until the stop, the bigger one counts, as if they had met.
    private static (MemberId Id, FolderSummary Folder) FirstOf((MemberId Id, FolderSummary Folder)[] folders)
    {
        var isAllFresh = Array.TrueForAll(folders, node => node.Folder.Ends.IsFresh);
        var candidates = Array.FindAll(folders, node => isAllFresh || !node.Folder.Ends.IsFresh);
        var latest = candidates.MaxBy(node => (node.Folder.WrittenAt, node.Id));
        return candidates
            .Where(node => node == latest || (node.Folder.WrittenAt >= latest.Folder.Ends.Since && AreApart(node.Folder, latest.Folder)))
            .MaxBy(node => (node.Folder.ClusterSize, node.Folder.WrittenAt, node.Id));
    }

    private static bool AreApart(FolderSummary one, FolderSummary other) => !one.Ends.Members.Intersect(other.Ends.Members).Any();

    // Seed nodes and names don't say how many nodes there are, so the folder does. But there may be fewer by now.
    private int AbsentBeside(FolderSummary first, int present, KnownNodes nodes, OwnCluster here, TimeSpan now)
    {
        _waitingSince ??= now;
        var outside = nodes.At(nodes.List.Addresses, now)
            .Where(node => node.Finding is not Finding.OtherName && !here.Addresses.Contains(node.Address));
        var listed = outside.Count() + nodes.At(here.Holders.Select(member => member.Address), now).Count(HasNoSessionsYet);
        var isListEnough = nodes.List.IsComplete || now - _waitingSince >= timeouts.Remembered * 2;
        return isListEnough ? listed : Math.Max(listed, first.ClusterSize - present);
    }

    private FolderVerdict? Await(string reason)
    {
        Awaited = reason;
        return null;
    }

    // Earlier releases have no folders, and don't say what they know. A member without cards may be of release 0.1.0, or just be slow.
    private Member[] MembersOf(KnownNodes nodes, OwnCluster here, TimeSpan now)
    {
        var usual = new FolderState(null, new(here.WallTime - timeouts.Remembered, []));
        return
        [
            .. from id in here.Holders
               where id != nodes.Self.Member
               let node = nodes.At(id.Address, now)
               let card = node.Card?.Member == id ? node.Card : null
               where !HasNoSessionsYet(node) && card?.IsOfApplicationOf(nodes.Self) is not false
               let hasSaidAll = card is not null || (node.Finding is Finding.WithoutCard && now - node.Since >= timeouts.Short)
               select new Member(id, hasSaidAll ? card?.Folder ?? usual : null),
        ];
    }

    // An application's own actor system joins the cluster while its node still reads the folder.
    private static bool HasNoSessionsYet(KnownNode node) => node is { Finding: Finding.WithoutCard, HasSessions: false };

    /// <param name="Id">Another member that holds sessions.</param>
    /// <param name="State">What it has said; null if it has said nothing lately.</param>
    private sealed record Member(MemberId Id, FolderState? State);
}
