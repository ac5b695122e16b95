using System.Diagnostics.Metrics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Akka.Sessions.Web.Moving;

/// <summary>
/// Tells when the old store can go. The last old node has stopped before the last node that moves has started. One idle timeout later, each
/// of its sessions has expired or was taken over. An old node that was forgotten shows by its writes.
/// </summary>
internal sealed class MoveProgress
{
    private readonly TimeProvider _clock;
    private readonly ILogger _log;
    private readonly TimeSpan _idleTimeout;
    private readonly Counter<long> _changes;
    private readonly Counter<long> _failures;
    private long _quietSince;
    private bool _wasSafe;

    public MoveProgress(IOptions<SessionOptions> options, TimeProvider clock, IMeterFactory meters, ILogger<MoveProgress> log)
    {
        (_clock, _log, _idleTimeout, _quietSince) = (clock, log, options.Value.IdleTimeout, clock.GetTimestamp());
        var meter = meters.Create(WebMeter.Name);
        _changes = meter.CreateCounter<long>(
            "akka.sessions.move.changes", "{change}", "Changes that old nodes wrote to the cache, and that this node took over");
        _failures = meter.CreateCounter<long>("akka.sessions.move.failures", "{call}", "Calls to the old cache that failed");
        meter.CreateObservableGauge(
            "akka.sessions.move.done", () => IsSafe ? 1 : 0, unit: null, "1 if this node has seen no old node for one idle timeout");
    }

    public bool IsSafe => _clock.GetElapsedTime(Volatile.Read(ref _quietSince)) >= _idleTimeout;

    public void OldNodeSeen()
    {
        _changes.Add(1);
        Volatile.Write(ref _quietSince, _clock.GetTimestamp());
    }

    public void CacheFailed() => _failures.Add(1);

    /// <summary>Logs if <see cref="IsSafe"/> has changed since the last call.</summary>
    public void LogChange()
    {
        if (IsSafe == _wasSafe) return;
        _wasSafe = !_wasSafe;
        if (_wasSafe) _log.MoveDone(_idleTimeout);
        else _log.OldNodeBack();
    }
}
