using System.Collections.Concurrent;
using System.Diagnostics;

namespace KillAll;

/// <summary>Browsers that add items, remove them and sign out. Each request goes to a random node.</summary>
internal sealed class Browsers(Nodes nodes)
{
    private const int Count = 20;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);

    // The sessions of all rounds, also those that have ended.
    private readonly ConcurrentQueue<Visit> _visits = new();
    private volatile bool _isKilled;
    private int _changes;

    /// <summary>Returns how many changes the nodes have confirmed, and the timestamp of the kill.</summary>
    public async Task<(int Changes, long KilledAt)> WriteUntilKillAsync(TimeSpan time, Random random)
    {
        (_isKilled, _changes) = (false, 0);
        Visit[] live = [.. _visits.Where(visit => visit.IsLive)];
        var own = new Random(random.Next());
        own.Shuffle(live);
        var writing = Task.WhenAll(
            Enumerable.Range(0, Count).Select(browser => WriteAsync(live.ElementAtOrDefault(browser), new(own.Next()))));
        await Task.Delay(time);
        var killedAt = Stopwatch.GetTimestamp();
        nodes.KillAll();
        _isKilled = true;
        await writing;
        return (_changes, killedAt);
    }

    /// <summary>Reads the sessions of this round at all nodes, which must agree, and each earlier session at one node.</summary>
    public async Task<List<Loss>> FindLostAsync(long killedAt, Random random)
    {
        var (lost, some) = (new ConcurrentQueue<Loss>(), random.Next(Nodes.Count));
        await Parallel.ForEachAsync(_visits, new ParallelOptions { MaxDegreeOfParallelism = Count }, async (visit, _) =>
        {
            var asked = visit.IsChecked ? [some] : Enumerable.Range(0, Nodes.Count);
            var seen = await Task.WhenAll(asked.Select(node => ItemsAsync(node, visit)));
            if (!Array.TrueForAll(seen, seen[0].SetEquals)) throw new InvalidOperationException("Ready nodes disagree about a session.");
            foreach (var loss in visit.Check(seen[0], killedAt)) lost.Enqueue(loss);
        });
        return [.. lost];
    }

    public override string ToString() => $"{_visits.Count(visit => !visit.IsLive)} of {_visits.Count} sessions have ended.";

    private async Task WriteAsync(Visit? visit, Random random)
    {
        // Without them, a node may not have the item yet that it is to remove.
        var tokens = new Dictionary<string, string>(StringComparer.Ordinal);
        for (; !_isKilled; await Task.Delay(Pause))
        {
            var isNew = visit is null;
            if (isNew) tokens.Clear();
            visit ??= new();
            var change = visit.NextChange(random);
            var cookie = isNew ? null : string.Join("; ", tokens.Values.Prepend(visit.Cookie));
            var response = await nodes.AskAsync(random.Next(Nodes.Count), change.Path, cookie);
            if (response?.Body is "missing" && !_isKilled) throw new InvalidOperationException("A node lacks an item that was confirmed.");
            foreach (var token in TokensIn(response?.Cookie)) tokens[token.Split('=')[0]] = token;
            visit.Note(change, response is null ? null : Stopwatch.GetTimestamp());
            if (response is not null) Interlocked.Increment(ref _changes);
            if (isNew && (visit.Cookie = SessionCookieIn(response?.Cookie)) is not null) _visits.Enqueue(visit);
            if (response is null || !visit.IsLive || random.Next(200) == 0) visit = null;
        }
    }

    private static string? SessionCookieIn(string? cookies) => cookies?.Split("; ").FirstOrDefault(IsSessionCookie);

    private static IEnumerable<string> TokensIn(string? cookies) => cookies?.Split("; ").Where(cookie => !IsSessionCookie(cookie)) ?? [];

    private static bool IsSessionCookie(string cookie) => cookie.StartsWith(".Akka.Session=", StringComparison.Ordinal);

    private async Task<HashSet<string>> ItemsAsync(int node, Visit visit)
    {
        var response = await nodes.AskAsync(node, "/items", visit.Cookie)
            ?? throw new InvalidOperationException($"Node {node} is ready, but a request fails.");
        return new(response.Body.Split(' ', StringSplitOptions.RemoveEmptyEntries), StringComparer.Ordinal);
    }
}
