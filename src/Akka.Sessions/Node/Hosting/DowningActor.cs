using System.Collections;
using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;

namespace Akka.Sessions.Hosting;

/// <summary>
/// Removes members that stay unreachable. If only some links are broken, <see cref="BrokenLinks"/> chooses them. Otherwise the split brain
/// resolver runs while there are more than two members, and each of two members removes the other.
/// </summary>
internal sealed class DowningActor(Cluster.Cluster cluster, Props ofMany, TimeSpan stableAfter) : UntypedActor, IWithTimers
{
    // Akka.NET tells its own resolver who can't reach whom, by an event whose type isn't public. Without it, the resolver decides.
    private const string ReachabilityChanged = "ReachabilityChanged";

    private (MemberId From, MemberId To)[] _links = [];
    private IActorRef? _resolver;
    private Removal? _planned;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => cluster.Subscribe(Self, typeof(ClusterEvent.IClusterDomainEvent));

    protected override void PostStop() => cluster.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClusterEvent.CurrentClusterState state: OnState(state); break;
            case Removal removal: Remove(removal); break;
            default: OnChange(message); break;
        }
    }

    private void OnChange(object change)
    {
        if (change.GetType().Name == ReachabilityChanged) _links = [.. LinksIn(change)];
        if (!cluster.IsTerminated) cluster.SendCurrentClusterState(Self);
    }

    private void OnState(ClusterEvent.CurrentClusterState state)
    {
        var chosen = BrokenLinksIn(state).ToRemove();
        // Whoever has not joined yet, or is leaving, does not count for the resolver either. Whoever is being removed still does: the side
        // that the resolver removes must not take itself for two members.
        Member[] members = [.. state.Members.Where(member => Counts(member) || member.Status is MemberStatus.Down)];
        RunResolver(chosen.Count == 0 && members.Length > 2);
        if (chosen.Count > 0)
            Plan(new([.. state.Members.Where(member => chosen.Contains(IdOf(member)))], IsLater: false));
        else if (_resolver is null && members.All(Counts) && members.FirstOrDefault(state.Unreachable.Contains) is { } lost)
            Plan(new([lost], IsLater: Member.AddressOrdering.Compare(cluster.SelfAddress, lost.Address) >= 0));
        else
            Plan(removal: null);
    }

    private BrokenLinks BrokenLinksIn(ClusterEvent.CurrentClusterState state) => new(
        [.. state.Members.Where(Counts).OrderBy(member => member.Status is MemberStatus.Leaving)
            .ThenBy(member => member, Member.AgeOrdering).Select(IdOf)],
        [.. state.Members.Where(member => member.Status is MemberStatus.Joining or MemberStatus.WeaklyUp).Select(IdOf)],
        _links,
        state.Members.Where(member => state.SeenBy.Contains(member.Address)).Select(IdOf).ToHashSet());

    private void RunResolver(bool isNeeded)
    {
        if (isNeeded == (_resolver is not null)) return;
        if (_resolver is not null) Context.Stop(_resolver);
        _resolver = isNeeded ? Context.ActorOf(ofMany) : null;
    }

    // The time starts again whenever the decision changes.
    private void Plan(Removal? removal)
    {
        if (removal is not null && removal.IsLater == _planned?.IsLater && removal.Members.SequenceEqual(_planned.Members)) return;
        _planned = removal;
        if (removal is null) Timers.CancelAll();
        else Timers.StartSingleTimer(nameof(Removal), removal, stableAfter * (removal.IsLater ? 1.5 : 1));
    }

    // Akka.NET tells a removed member that it must end. If a cut ended just when two members had removed each other, both would hear that
    // and end. So the higher address waits longer, and quarantines the other node instead of telling it.
    private void Remove(Removal removal)
    {
        _planned = null;
        // This member comes last, because it stops when it is removed.
        foreach (var member in removal.Members.OrderBy(member => member.Address == cluster.SelfAddress))
        {
            if (removal.IsLater && ((ExtendedActorSystem)cluster.System).Provider is IRemoteActorRefProvider remote)
                remote.Quarantine(member.Address, member.UniqueAddress.Uid);
            cluster.Down(member.Address);
        }
    }

    private static bool Counts(Member member) => member.Status is MemberStatus.Up or MemberStatus.Leaving;

    private static MemberId IdOf(Member member) => ClusterMembers.IdOf(member.UniqueAddress);

    private static IEnumerable<(MemberId From, MemberId To)> LinksIn(object change)
    {
        foreach (var record in Read(Read(change, "Reachability"), "Records") as IEnumerable ?? Array.Empty<object>())
        {
            if (Read(record, "Status")?.ToString() is "Unreachable" or "Terminated"
                && Read(record, "Observer") is UniqueAddress from && Read(record, "Subject") is UniqueAddress to)
            {
                yield return (ClusterMembers.IdOf(from), ClusterMembers.IdOf(to));
            }
        }
    }

    private static object? Read(object? owner, string property) => owner?.GetType().GetProperty(property)?.GetValue(owner);

    private sealed record Removal(Member[] Members, bool IsLater) : INoSerializationVerificationNeeded;
}
