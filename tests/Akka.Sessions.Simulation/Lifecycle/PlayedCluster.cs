namespace Akka.Sessions.Simulation.Lifecycle;

/// <summary>What Akka.NET does for one cluster: it lets in whoever asks, and removes members that are missed for too long.</summary>
internal sealed class PlayedCluster(PlayedWorld world, params IEnumerable<PlayedLife> members)
{
    private static readonly TimeSpan Noticed = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Removed = TimeSpan.FromSeconds(15);

    private TimeSpan? _brokenSince;

    /// <summary>The oldest first. A member may not have heard yet that it is one.</summary>
    public List<PlayedLife> Members { get; } = [.. members];

    /// <summary>The members that no other member has reported as unreachable.</summary>
    public IEnumerable<PlayedLife> Reachable => world.Now - _brokenSince >= Noticed ? Members.Where(IsReachedByAll) : Members;

    public override string ToString() => $"a cluster of {Members.Count}";

    /// <summary>A node that has started anew takes the place of its former life.</summary>
    public void Admit(PlayedLife life)
    {
        if (Members.Contains(life)) return;
        Require(Members.TrueForAll(member => member.Node.Customer == life.Node.Customer), "two customers are in one cluster");
        Members.RemoveAll(member => member.Id.Address == life.Id.Address);
        Members.Add(life);
    }

    /// <summary>Returns what is left of it when members have been missed for long; null while it holds.</summary>
    public IReadOnlyList<PlayedCluster>? Split(bool doBothGoOn)
    {
        _brokenSince = Members.TrueForAll(IsReachedByAll) ? null : _brokenSince ?? world.Now;
        var sides = Sides();
        if (sides.Count > 0 && !(world.Now - _brokenSince >= Removed)) return null;
        PlayedLife[] former = [.. Members];
        // Of two members that reach each other only by way of a third one, the younger one goes.
        var staying = sides.Where(side => doBothGoOn || IsGreater(side, former))
            .Select(side => side.Where((life, at) => side.Take(at).All(older => !world.IsCut(older.Id.Address, life.Id.Address))).ToArray())
            .ToArray();
        foreach (var life in sides.SelectMany(side => side).Except(staying.SelectMany(side => side))) life.OnDowned(this);
        PlayedCluster[] parts = [.. staying.Select(side => new PlayedCluster(world, side))];
        foreach (var part in parts)
        {
            foreach (var life in part.Members) life.OnSplit(this, part, former.Except(part.Members));
        }

        return parts;
    }

    private bool IsReachedByAll(PlayedLife life) =>
        life.IsAlive && Members.TrueForAll(other => !other.IsAlive || !world.IsCut(life.Id.Address, other.Id.Address));

    private static bool IsGreater(List<PlayedLife> side, PlayedLife[] all) =>
        side.Count * 2 > all.Length || (side.Count * 2 == all.Length && side.Contains(all.MinBy(life => life.Id)!));

    // Those who live and reach each other, also by way of other members.
    private List<List<PlayedLife>> Sides()
    {
        var sides = new List<List<PlayedLife>>();
        foreach (var life in Members.Where(member => member.IsAlive))
        {
            var joined = sides.FindAll(side => side.Exists(other => !world.IsCut(life.Id.Address, other.Id.Address)));
            sides.RemoveAll(joined.Contains);
            sides.Add([.. joined.SelectMany(side => side).Append(life).OrderBy(Members.IndexOf)]);
        }

        return sides;
    }
}
