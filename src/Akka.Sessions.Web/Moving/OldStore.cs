using System.Collections.Concurrent;
using Akka.Sessions.Node;
using Akka.Sessions.Web.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Akka.Sessions.Web.Moving;

/// <summary>
/// The application's cache, in which old nodes keep their sessions. No call throws. While the cache fails, requests don't wait for it, and
/// go on with what the nodes have.
/// </summary>
internal sealed class OldStore(
    IOptions<SessionOptions> options,
    MoveProgress progress,
    WebSideMarker marker,
    TimeProvider clock,
    ILogger<OldStore> log,
    LogThrottle repeated,
    IDistributedCache? cache = null)
{
    public const int FailuresInARow = 3;
    public const int MostWaitingEnds = 100_000;

    private const string ProbeKey = "akka-sessions-probe";

    // The default of IOTimeout is a minute, which suits a server that has no other copy of the session.
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(5);

    private readonly IDistributedCache _cache = MoveChecks.Usable(cache, log);
    private readonly TimeSpan _timeout = Shorter(options.Value.IOTimeout, LongestWait);
    private readonly DistributedCacheEntryOptions _lifetime = new() { SlidingExpiration = options.Value.IdleTimeout };
    private readonly ConcurrentDictionary<string, bool> _waitingEnds = new(StringComparer.Ordinal);
    private int _failures;

    public ILogger Log { get; } = repeated.Counting(log, Moving.Log.Throttled);

    public MoveProgress Progress => progress;

    public DateTimeOffset Now => clock.GetUtcNow();

    public TimeSpan IdleTimeout => options.Value.IdleTimeout;

    private bool IsDown => Volatile.Read(ref _failures) >= FailuresInARow;

    /// <summary>Returns <see langword="null"/> if the cache does not answer. A read extends the life of the entry.</summary>
    public async ValueTask<OldEntry?> ReadAsync(string key)
    {
        if (_waitingEnds.ContainsKey(key) && !await EndAsync(key)) return null;
        Task<byte[]?>? read = null;
        return !IsDown && await TryAsync(() => read = _cache.GetAsync(key)) ? OldEntry.Read(await read!) : null;
    }

    /// <summary>The entry lives no longer than its session, because an expired session would be taken over again.</summary>
    public async ValueTask<bool> WriteAsync(string key, byte[] stored, IReplicatedSession session)
    {
        var lifetime = EndsSooner(session) ? new() { SlidingExpiration = Shorter(session.IdleTimeout, IdleTimeout) } : _lifetime;
        if (session.AbsoluteTimeout != Timeout.InfiniteTimeSpan)
            lifetime.AbsoluteExpirationRelativeToNow = TimeSpan.FromSeconds(Math.Max(1, SecondsLeft(session)));
        return !IsDown && await TryAsync(() => _cache.SetAsync(key, stored, lifetime));
    }

    /// <summary>Whether the session has a timeout of its own that old nodes would not keep.</summary>
    public bool EndsSooner(IReplicatedSession session) =>
        Shorter(session.IdleTimeout, IdleTimeout) < IdleTimeout || session.AbsoluteTimeout != Timeout.InfiniteTimeSpan;

    /// <summary>
    /// Takes a session away from old nodes, now or when the cache is back. An empty entry stays, so that a node that has not heard of the
    /// end doesn't write the session again. The key of <c>UseSession()</c> is needed for the browser's next session.
    /// </summary>
    public async ValueTask<bool> EndAsync(string key)
    {
        var ended = marker.UsesSessionStore ? null : await OldEntry.None().ToBytesAsync(OldEntry.Ended);
        var isDone = !IsDown && await TryAsync(() => ended is null ? _cache.RemoveAsync(key) : _cache.SetAsync(key, ended, _lifetime));
        if (isDone) _waitingEnds.TryRemove(key, out _);
        else if (_waitingEnds.Count < MostWaitingEnds) _waitingEnds[key] = true;
        else if (!_waitingEnds.ContainsKey(key)) Log.EndNotRemembered(MostWaitingEnds);
        return isDone;
    }

    /// <summary>Finds out whether a cache that failed is back, and then writes the ends that it has missed.</summary>
    public async Task RecoverAsync()
    {
        if (IsDown && !await TryAsync(() => _cache.GetAsync(ProbeKey))) return;
        foreach (var (key, _) in _waitingEnds)
        {
            if (!await EndAsync(key)) return;
        }
    }

    private static TimeSpan Shorter(TimeSpan timeout, TimeSpan limit) =>
        timeout == Timeout.InfiniteTimeSpan || timeout > limit ? limit : timeout;

    // Any absolute timeout may be set, but a cache can't add each to the time.
    private double SecondsLeft(IReplicatedSession session) =>
        Math.Min(session.AbsoluteTimeout.TotalSeconds - (Now - session.Created).TotalSeconds, int.MaxValue);

    private async ValueTask<bool> TryAsync(Func<Task> call)
    {
        try
        {
            await call().WaitAsync(_timeout, clock);
            if (_failures > 0 && Interlocked.Exchange(ref _failures, 0) >= FailuresInARow) Log.OldStoreBack();
            return true;
        }
        catch (Exception failure)
        {
            Interlocked.Increment(ref _failures);
            progress.CacheFailed();
            Log.OldStoreFailed(failure);
            return false;
        }
    }
}
