using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.SBR;

namespace Akka.Sessions.Hosting;

/// <summary>
/// Decides who goes on when members lose each other, by how many there are, since a list of names does not say that. Two members have no majority,
/// so each goes on without the other, and later they become one cluster again. Of more, Akka.NET's split brain resolver keeps the majority,
/// unless only some links are broken (<see cref="BrokenLinks"/>). Whoever has chosen one of its strategies gets that in all cases.
/// </summary>
internal sealed class DowningByNumber(ActorSystem system, Cluster.Cluster cluster) : IDowningProvider
{
    private const string Strategy = "akka.cluster.split-brain-resolver.active-strategy";

    private readonly SplitBrainResolverProvider _ofMany = new(system, cluster);

    public TimeSpan DownRemovalMargin => _ofMany.DownRemovalMargin;

    public Props DowningActorProps
    {
        get
        {
            if (StrategyOf(cluster) is not null) return _ofMany.DowningActorProps;
            var (ofMany, stableAfter) = (_ofMany.DowningActorProps, new SplitBrainResolverSettings(system.Settings.Config).DowningStableAfter);
            return Props.Create(() => new DowningActor(cluster, ofMany, stableAfter));
        }
    }

    /// <summary>
    /// Returns the strategy by which the split brain resolver decides about two members, too. Null if another provider decides, or this one.
    /// </summary>
    public static string? StrategyOf(Cluster.Cluster cluster)
    {
        var (provider, settings) = (cluster.Settings.DowningProviderType, cluster.System.Settings);
        // Akka.NET's defaults have a strategy, so only the application's own configuration says whether one was chosen.
        var typed = settings.Setup.Get<BootstrapSetup>().FlatSelect(setup => setup.Config);
        // Files for older releases of Akka.NET name the second class, which is still there.
        var isChosen = provider == typeof(SplitBrainResolverProvider) || provider == typeof(Cluster.SplitBrainResolver)
            || (provider == typeof(DowningByNumber) && typed.HasValue && typed.Value.HasPath(Strategy));
        return isChosen ? settings.Config.GetString(Strategy) : null;
    }
}
