using System.Diagnostics;

namespace Akka.Sessions.Benchmarks.Nodes;

/// <summary>The processes that serve one kind of session. Browsers ask the first.</summary>
internal interface IServers : IAsyncDisposable
{
    int Port { get; }

    IReadOnlyList<Process> Processes { get; }
}

internal static class ServersExtensions
{
    /// <summary>Processor time of all processes until now.</summary>
    internal static TimeSpan ProcessorTime(this IServers servers) =>
        servers.Processes.Aggregate(TimeSpan.Zero, (sum, process) => sum + Libc.ProcessorTime(process));
}
