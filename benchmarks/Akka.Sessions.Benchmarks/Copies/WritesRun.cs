using Akka.Sessions.Benchmarks.Nodes;
using Akka.Sessions.Benchmarks.Web;

namespace Akka.Sessions.Benchmarks.Copies;

/// <summary>
/// What a write costs all nodes together: of people who stay at one node each, and of people whose every request goes to the next one, so
/// that all nodes use all sessions. Both clusters take turns.
/// </summary>
internal static class WritesRun
{
    // Each node has to compile what it runs, and gets only its part of the requests.
    private const int RoundsBefore = 10;
    private const int Rounds = 9;

    internal static async Task PrintAsync(TextWriter output, Plan plan, CancellationToken cancellationToken)
    {
        output.WriteLine($"µs of processor time for a write at level none, {plan.Nodes} nodes together: medians of {Rounds} rounds in turns");
        output.WriteLine($"{"",-28}{"all",8}{plan.Name,14}{"ratio",21}");
        await CompareAsync("each browser at one node", (ports, browser) => [ports[browser % ports.Count]]);
        await CompareAsync(
            "each request at the next", (ports, browser) => Enumerable.Range(browser, ports.Count).Select(at => ports[at % ports.Count]));

        async Task CompareAsync(string name, Func<List<int>, int, IEnumerable<int>> portsOf)
        {
            await using var all = await OpenAsync(hocon: "");
            await using var some = await OpenAsync(plan.Hocon);
            for (var round = -RoundsBefore; round < Rounds; round++)
            {
                foreach (var visited in (Visited[])[all, some])
                {
                    if (round >= 0) await visited.RestAsync(cancellationToken);
                    await visited.MeasureAsync("write", isCounted: round >= 0, cancellationToken);
                }
            }

            var (everywhere, few) = (all.CostsOf("write"), some.CostsOf("write"));
            output.WriteLine(FormattableString.Invariant(
                $"{name,-28}{Median.Of(everywhere),8:F1}{Median.Of(few),14:F1}{Ratio.Of(few, everywhere),21}"));

            async Task<Visited> OpenAsync(string hocon)
            {
                var servers = await Servers.StartAsync(
                    SessionKind.Replicated, bytes: 100, cancellationToken, count: plan.Nodes, hocon: hocon);
                return await Visited.OpenAsync(servers, cancellationToken, browser => portsOf(servers.Ports, browser));
            }
        }
    }
}
