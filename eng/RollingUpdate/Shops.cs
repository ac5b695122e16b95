namespace RollingUpdate;

/// <summary>Three nodes of the shop, each of one build or another.</summary>
internal sealed class Shops(CancellationToken interrupted) : IAsyncDisposable
{
    public const int Count = 3;

    private const string Host = "127.0.0.1";

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly DirectoryInfo _logs = Directory.CreateTempSubdirectory("akka-sessions-update-");
    private readonly int[] _http = FreePorts.Find(Count);
    private readonly int[] _cluster = FreePorts.Find(Count);
    private readonly (DotnetProcess Process, NodeLog Log)?[] _running = new (DotnetProcess, NodeLog)?[Count];
    private readonly HttpClient _client = new() { Timeout = Timeout };
    private int _started;

    /// <summary>The application in a folder of artifacts.</summary>
    public static string PathIn(string artifacts) =>
        Path.Combine(artifacts, "bin", "Shop", OwnBuild.Configuration.ToLowerInvariant(), "Shop.dll");

    public Uri UrlOf(int node) => new($"http://{Host}:{_http[node]}");

    public void Start(int node, string build)
    {
        var log = new NodeLog(Path.Combine(_logs.FullName, $"{++_started}.log"));
        string[] arguments =
        [
            build,
            $"--urls={UrlOf(node).GetLeftPart(UriPartial.Authority)}",
            $"--Node:Name=node-{node + 1}",
            $"--Node:AkkaPort={_cluster[node]}",
            $"--Node:Seeds={string.Join(',', _cluster.Select(port => $"{Host}:{port}"))}",
            "--Node:StopWithInput=true",
        ];
        _running[node] = (DotnetProcess.Start(arguments, Path.GetDirectoryName(build)!, log, OwnBuild.Impose), log);
    }

    public async Task ReadyAsync(int node)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        timeout.CancelAfter(Timeout);
        while (!await IsReadyAsync(node, timeout.Token))
        {
            if (_running[node]!.Value.Process.HasExited) throw new InvalidOperationException($"Node {node + 1} has ended.\n{this}");
            await Task.Delay(Pause, timeout.Token);
        }
    }

    /// <summary>Stops a node as its host does, and starts the other build in its place.</summary>
    public async Task ReplaceAsync(int node, string build)
    {
        var (process, log) = _running[node]!.Value;
        process.AskToStop();
        using var timeout = new CancellationTokenSource(Timeout);
        if (await process.ExitAsync(timeout.Token) is not 0 and var code)
            throw new InvalidOperationException($"Node {node + 1} ended with {code}.\n{this}");
        process.Dispose();
        log.Dispose();
        Start(node, build);
        await ReadyAsync(node);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (process, log) in _running.OfType<(DotnetProcess, NodeLog)>())
        {
            process.Kill();
            await process.ExitAsync(CancellationToken.None);
            process.Dispose();
            log.Dispose();
        }

        _client.Dispose();
        _logs.Delete(recursive: true);
    }

    /// <summary>The last that each of them said.</summary>
    public override string ToString() => string.Join('\n', _running.OfType<(DotnetProcess Process, NodeLog Log)>()
        .Select((running, at) => $"--- node {at + 1}\n{string.Join('\n', running.Log.Tail)}"));

    private async Task<bool> IsReadyAsync(int node, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await _client.GetAsync(new Uri(UrlOf(node), "/health/ready"), cancellationToken);
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            // It does not listen yet.
            return false;
        }
    }
}
