using Akka.Sessions.Benchmarks.Drawing;
using Akka.Sessions.Benchmarks.Nodes;
using Akka.Sessions.Benchmarks.Web;

namespace Akka.Sessions.Benchmarks.Scale;

/// <summary>What a write costs all nodes together, and each that only takes it, as the cluster grows.</summary>
internal static class NodesRun
{
    private const int TurnsBefore = 8;
    private const int Turns = 7;

    internal static async Task PrintAsync(TextWriter output, int most, string? drawing, CancellationToken cancellationToken)
    {
        var costs = new List<(double Nodes, double Micros)>();
        var servers = await Servers.StartAsync(SessionKind.Replicated, bytes: 100, cancellationToken);
        await using var visited = await Visited.OpenAsync(servers, cancellationToken);
        output.WriteLine("µs of processor time for a write at level none");
        output.WriteLine($"{"nodes",6}{"all nodes",12}{"each more",12}");
        while (true)
        {
            for (var turn = 0; turn < TurnsBefore; turn++) await visited.MeasureAsync("write", isCounted: false, cancellationToken);
            visited.Forget();
            for (var turn = 0; turn < Turns; turn++)
            {
                await visited.RestAsync(cancellationToken);
                await visited.MeasureAsync("write", isCounted: true, cancellationToken);
            }

            var cost = Median.Of(visited.CostsOf("write"));
            costs.Add((servers.Count, cost));
            var eachMore = (cost - costs[0].Micros) / Math.Max(1, servers.Count - 2);
            output.WriteLine(FormattableString.Invariant($"{servers.Count,6}{cost,12:F1}{eachMore,12:F1}"));
            if (servers.Count >= most) break;
            await servers.AddAsync(cancellationToken);
            await servers.AddAsync(cancellationToken);
        }

        if (drawing is not null)
            new Curves("What a write costs, by the size of the cluster", "nodes", "µs of processor time").Add("all nodes together", costs).Write(drawing);
    }
}
