using Akka.Sessions.Benchmarks.Nodes;

namespace Akka.Sessions.Benchmarks.Web;

/// <summary>Repeats one request, so that a profiler can look at the servers.</summary>
internal static class LoadRun
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(8);

    internal static async Task RunAsync(
        TextWriter output, SessionKind kind, string request, string rate, int bytes, TimeSpan time, CancellationToken cancellationToken)
    {
        await using var servers = await Servers.StartAsync(kind, bytes, cancellationToken);
        using var load = await Load.OpenAsync(rate, servers.Port, cancellationToken);
        await load.RunAsync($"/{request}", WarmUp, cancellationToken);
        await output.WriteLineAsync($"Processes: {string.Join(' ', servers.Processes.Select(process => process.Id))}");

        var (allocated, batches) = (await AllocatedAsync(), await BatchesAsync());
        TimeSpan[] before = [.. servers.Processes.Select(Libc.ProcessorTime)];
        var requests = (await load.RunAsync($"/{request}", time, cancellationToken)).Length;
        var costs = string.Join(" + ", servers.Processes.Select((process, at) =>
            FormattableString.Invariant($"{(Libc.ProcessorTime(process) - before[at]).TotalMicroseconds / requests:F1}")));
        (allocated, batches) = (await AllocatedAsync() - allocated, await BatchesAsync() - batches);

        await output.WriteLineAsync($"{costs} µs of CPU time and {allocated / requests} bytes allocated for a request");
        if (batches > 0) await output.WriteLineAsync(FormattableString.Invariant($"{(double)requests / batches:F1} requests in a batch"));

        async Task<long> BatchesAsync() => kind.IsReplicated() ? await servers.AskAsync(0, "/batches", cancellationToken) : 0;

        async Task<long> AllocatedAsync() => (await Task.WhenAll(
            Enumerable.Range(0, servers.Count).Select(server => servers.AskAsync(server, "/allocated", cancellationToken)))).Sum();
    }
}
