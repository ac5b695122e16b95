using System.Diagnostics;
using System.Security.Cryptography;

namespace KillAll;

/// <summary>Three processes of <c>eng/CartServer</c>, each with a folder.</summary>
internal sealed class Nodes : IDisposable
{
    public const int Count = 3;

    private const string FastCluster =
        "akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms, periodic-tasks-initial-delay = 100 ms }";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    // artifacts/bin/<project>/<configuration>
    private static readonly string Server = Path.GetFullPath(Path.Combine(
        AppContext.BaseDirectory, "..", "..", "CartServer", new DirectoryInfo(AppContext.BaseDirectory).Name, "CartServer.dll"));

    private readonly int[] _http = FreePorts.Find(Count);
    private readonly int[] _cluster = FreePorts.Find(Count);
    private readonly string _secret = RandomNumberGenerator.GetHexString(32);
    private readonly List<DotnetProcess> _running = [];
    private readonly HttpClient _client = new(new SocketsHttpHandler { UseCookies = false, UseProxy = false }) { Timeout = Timeout };
    private readonly NodeLog[] _logs;

    public Nodes()
    {
        _logs = [.. Enumerable.Range(0, Count).Select(node => new NodeLog(Path.Combine(Home, $"{node}.log")))];
    }

    public string Home { get; } = Directory.CreateTempSubdirectory("akka-sessions-kills-").FullName;

    /// <summary>How long the last start has taken until all nodes were ready.</summary>
    public TimeSpan StartTime { get; private set; }

    /// <summary>Starts the nodes in a random order, with random pauses.</summary>
    public async Task StartAsync(Random random)
    {
        foreach (var process in _running)
        {
            await process.ExitAsync(CancellationToken.None);
            process.Dispose();
        }

        _running.Clear();
        int[] order = [.. Enumerable.Range(0, Count)];
        random.Shuffle(order);
        foreach (var node in order)
        {
            if (_running.Count > 0) await Task.Delay(random.Next(1000));
            string[] arguments =
            [
                Server,
                $"--urls=http://127.0.0.1:{_http[node]}",
                $"--AkkaSessions:Nodes={string.Join(',', _cluster.Select(port => $"127.0.0.1:{port}"))}",
                $"--AkkaSessions:Secret={_secret}",
                $"--AkkaSessions:Folder={Path.Combine(Home, $"{node}")}",
                $"--AkkaSessions:Hocon={FastCluster}",
            ];
            _running.Add(DotnetProcess.Start(arguments, Path.GetDirectoryName(Server)!, _logs[node], environment =>
            {
                // For a process that lives for seconds, optimizing costs more than it saves.
                environment["DOTNET_TieredPGO"] = "0";
                environment["DOTNET_TC_CallCountingDelayMs"] = "0x1000";
            }));
        }
    }

    public async Task ReadyAsync()
    {
        var since = Stopwatch.StartNew();
        for (var node = 0; node < Count; node++)
        {
            while (await AskAsync(node, "/health/ready", cookie: null) is null)
            {
                if (since.Elapsed > Timeout || _running.Exists(process => process.HasExited))
                    throw new InvalidOperationException($"Node {node} doesn't become ready.");
                await Task.Delay(100);
            }
        }

        StartTime = since.Elapsed;
    }

    /// <summary>Returns the body and the cookie of the response, or null if the request has failed.</summary>
    public async Task<(string Body, string? Cookie)?> AskAsync(int node, string path, string? cookie)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{_http[node]}{path}");
        if (cookie is not null) request.Headers.Add("Cookie", cookie);
        try
        {
            using var response = await _client.SendAsync(request);
            var set = response.Headers.TryGetValues("Set-Cookie", out var lines) ? string.Join("; ", lines.Select(PairOf)) : null;
            return response.IsSuccessStatusCode ? (await response.Content.ReadAsStringAsync(), set) : null;
        }
        catch (Exception e) when (e is HttpRequestException or System.Net.Sockets.SocketException)
        {
            return null;
        }

        static string PairOf(string line) => line.Split(';')[0];
    }

    public void KillAll() => _running.ForEach(process => process.Kill());

    /// <summary>Ends the nodes, and deletes their folders and logs.</summary>
    public void Delete()
    {
        KillAll();
        Directory.Delete(Home, recursive: true);
    }

    public void Dispose()
    {
        KillAll();
        _client.Dispose();
    }
}
