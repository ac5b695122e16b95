using System.Diagnostics;
using Akka.Sessions.Benchmarks.Nodes;

namespace Akka.Sessions.Benchmarks.Web;

/// <summary>Servers of one kind with their browsers, and what each request has cost them, round by round.</summary>
internal sealed class Visited : IAsyncDisposable
{
    private static readonly TimeSpan Turn = TimeSpan.FromMilliseconds(600);

    // The second node may still be at work when the browsers have their answers.
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(30);

    private readonly IServers _servers;
    private readonly FullLoad _load;
    private readonly Dictionary<string, List<Spent>> _spent = new(StringComparer.Ordinal);
    private readonly List<Spent> _idle = [];

    private Visited(IServers servers, FullLoad load) => (_servers, _load) = (servers, load);

    /// <summary>The share of a core that the servers take while nobody asks for anything.</summary>
    private double Idle => _idle.Count == 0
        ? 0
        : _idle.Aggregate(TimeSpan.Zero, (sum, turn) => sum + turn.Processor) / _idle.Aggregate(TimeSpan.Zero, (sum, turn) => sum + turn.Time);

    /// <summary>The servers end with it.</summary>
    /// <param name="servers">They have started.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <param name="portsOf">Which servers each browser asks, one after the other; if it isn't given, all ask the first.</param>
    internal static async Task<Visited> OpenAsync(
        IServers servers, CancellationToken cancellationToken, Func<int, IEnumerable<int>>? portsOf = null) =>
        new(servers, await FullLoad.OpenAsync(portsOf ?? (_ => [servers.Port]), cancellationToken));

    /// <summary>Round by round, in µs, without what the servers do while nobody asks for anything.</summary>
    internal IReadOnlyList<double> CostsOf(string request) =>
        [.. _spent[request].Select(turn => (turn.Processor - (turn.Time * Idle)).TotalMicroseconds / turn.Requests)];

    /// <summary>Begins anew, since the servers are not what they were.</summary>
    internal void Forget()
    {
        _spent.Clear();
        _idle.Clear();
    }

    internal async Task RestAsync(CancellationToken cancellationToken) =>
        _idle.Add(await SpendAsync(async () =>
        {
            await Task.Delay(Turn, cancellationToken);
            return 0;
        }));

    internal async Task MeasureAsync(string request, bool isCounted, CancellationToken cancellationToken)
    {
        var spent = await SpendAsync(async () =>
        {
            var times = await _load.RunAsync($"/{request}", Turn, cancellationToken);
            await Task.Delay(Rest, cancellationToken);
            return times.Length;
        });
        if (!isCounted) return;
        if (!_spent.TryGetValue(request, out var turns)) _spent[request] = turns = [];
        turns.Add(spent);
    }

    public async ValueTask DisposeAsync()
    {
        _load.Dispose();
        await _servers.DisposeAsync();
    }

    private async Task<Spent> SpendAsync(Func<Task<int>> turn)
    {
        var (start, before) = (Stopwatch.GetTimestamp(), _servers.ProcessorTime());
        var requests = await turn();
        return new(_servers.ProcessorTime() - before, Stopwatch.GetElapsedTime(start), requests);
    }

    private readonly record struct Spent(TimeSpan Processor, TimeSpan Time, long Requests);
}
