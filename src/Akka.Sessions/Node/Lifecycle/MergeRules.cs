namespace Akka.Sessions.Lifecycle;

/// <summary>
/// Unites two clusters whose nodes belong together. The cluster with the lower rank moves into the other one, node by node, and each node
/// takes its sessions along.
/// </summary>
internal sealed class MergeRules(KnownNodes nodes)
{
    // A single card may be from a moment when the cluster changed.
    private static readonly TimeSpan Confirmation = TimeSpan.FromSeconds(2);

    // Nodes move one after another, so that the rest of their cluster can serve meanwhile.
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(15);

    // Nodes that can't talk to each other know little, so both sides may wait for the other side. After this time, they go anyway.
    private static readonly TimeSpan Stalemate = TimeSpan.FromMinutes(1);

    private readonly HashSet<string> _removed = new(StringComparer.Ordinal);
    private (TimeSpan Since, int Holders, bool HasOneLeft)? _apart;

    /// <inheritdoc cref="NodeLifecycle.OnRemoved"/>
    public void OnRemoved(string address) => _removed.Add(address);

    /// <summary>Returns addresses of another cluster to move to; <see langword="null"/> to stay.</summary>
    public IReadOnlyList<string>? Destination(OwnCluster here, TimeSpan now)
    {
        _removed.ExceptWith(here.Addresses);
        if (_removed.Count > 0) _removed.IntersectWith(nodes.Addresses);
        if (OtherCluster(here, now) is not { } other)
        {
            _apart = null;
            return null;
        }

        // Until the node that left has arrived there, nobody in the other cluster has the sessions. So the next node waits.
        var apart = _apart is not { } before ? (now, here.Holders.Count, false)
            : here.Holders.Count < before.Holders ? (now, here.Holders.Count, true)
            : before with { Holders = here.Holders.Count };
        _apart = apart;
        var (since, _, hasOneLeft) = apart;
        var delay = !other.IsGreater ? Stalemate : hasOneLeft ? Turn : Confirmation;
        var younger = here.Holders.TakeWhile(member => member != nodes.Self.Member).Count();
        return other.SeenAt - since >= delay + (younger * Turn) ? other.Addresses : null;
    }

    private (IReadOnlyList<string> Addresses, bool IsGreater, TimeSpan SeenAt)? OtherCluster(OwnCluster here, TimeSpan now)
    {
        if (here.Oldest is not { } oldest) return null;
        var best = nodes.Ours(now).Where(node => IsInOtherCluster(node.Card!, here)).MaxBy(node => (ClusterRank.Of(node.Card!), node.At));
        if (best?.Card is { } card)
        {
            var own = new ClusterRank(nodes.Self.IsFixed, here.Sessions > 0, here.Holders.Count, oldest.Address);
            return ClusterRank.Of(card).CompareTo(own) > 0 ? ([card.Member.Address, card.Oldest!.Value.Address], true, best.At) : null;
        }

        // The two sides can't talk. It is only known how many members the other side had when they parted.
        string[] barred = [.. _removed.Where(address => nodes.At(address, now).Finding is Finding.Barred)];
        if (barred.Length == 0) return null;
        var theirs = new ClusterRank(false, true, _removed.Count, _removed.Min(StringComparer.Ordinal)!);
        return (barred, theirs.CompareTo(new(false, true, here.Holders.Count, here.Holders.Min().Address)) > 0, now);
    }

    // A member may be in another cluster, too: if it never heard that it was let in, and started a cluster itself.
    private bool IsInOtherCluster(ClusterSummary card, OwnCluster here) =>
        card.Oldest is { } other && other != here.Oldest && card.IsOfApplicationOf(nodes.Self)
        && (!here.Addresses.Contains(card.Member.Address)
            || (card.Evidence is not null && !card.Reachable.Contains(nodes.Self.Member.Address, StringComparer.Ordinal)));
}

/// <summary>
/// The order of clusters: first one that can't move, then one with sessions, then the bigger one, then the one with the lower address.
/// </summary>
internal readonly record struct ClusterRank(bool IsFixed, bool HasSessions, int Members, string Address) : IComparable<ClusterRank>
{
    // Nobody moves to a cluster that its own nodes are leaving.
    public static ClusterRank Of(ClusterSummary card) =>
        card.Members == 0 ? default : new(card.IsFixed, card.Sessions > 0, card.Members, card.Oldest!.Value.Address);

    public int CompareTo(ClusterRank other)
    {
        var byWorth = (IsFixed, HasSessions, Members).CompareTo((other.IsFixed, other.HasSessions, other.Members));
        return byWorth != 0 ? byWorth : string.CompareOrdinal(other.Address, Address);
    }
}
