using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Akka.Sessions.InProcess.Tests.Cluster;

/// <summary>Keeps what one node logged, for tests of messages and for whoever looks at a failed run.</summary>
internal sealed class RecordedLog : ILoggerProvider
{
    private readonly ConcurrentQueue<string> _lines = new();
    private readonly ConcurrentQueue<(string Part, Action Then)> _watched = new();

    public IReadOnlyCollection<string> Lines => _lines;

    /// <summary>Whether the node stayed ready, except after a busy machine had made it stand still (2018).</summary>
    public bool SaysAlwaysReady => CountOf("Ready: False") <= CountOf("[2018]");

    public bool Says(string part) => CountOf(part) > 0;

    /// <summary>Whoever logs such a line from now on does this before going on.</summary>
    public void When(string part, Action then) => _watched.Enqueue((part, then));

    public ILogger CreateLogger(string categoryName) => new Recorder(this, categoryName);

    public void Dispose()
    {
    }

    private int CountOf(string part) => _lines.Count(line => line.Contains(part, StringComparison.Ordinal));

    private void Add(string line)
    {
        foreach (var (_, then) in _watched.Where(watched => line.Contains(watched.Part, StringComparison.Ordinal))) then();
        _lines.Enqueue(line);
    }

    private sealed class Recorder(RecordedLog log, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) log.Add($"{logLevel} {category}[{eventId.Id}] {formatter(state, exception)}{Cause(exception)}");
        }

        private static string Cause(Exception? exception) => exception is null ? "" : Environment.NewLine + exception;
    }
}
