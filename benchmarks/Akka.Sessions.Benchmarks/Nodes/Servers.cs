using System.Diagnostics;
using System.Globalization;
using Akka.Sessions.Benchmarks.Peers;

namespace Akka.Sessions.Benchmarks.Nodes;

/// <summary>Processes of this program.</summary>
internal sealed class Servers(
    SessionKind kind,
    int bytes,
    string? build = null,
    string folder = "",
    string hocon = "",
    Dictionary<string, string>? environment = null) : IServers
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly List<Process> _processes = [];
    private readonly List<HttpClient> _clients = [];
    private readonly Dictionary<string, string> _environment = new(environment ?? [], StringComparer.Ordinal);
    private Process? _redis;
    private int _seed;

    public int Port => Ports[0];

    internal List<int> Ports { get; } = [];

    internal int Count => _clients.Count;

    public IReadOnlyList<Process> Processes => _redis is null ? _processes : [.. _processes, _redis];

    /// <summary>As many as the kind needs: one, or two that hold the same sessions.</summary>
    /// <param name="kind">Where they keep their sessions.</param>
    /// <param name="bytes">Size of an attribute.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <param name="build">Another build of this program that is to serve.</param>
    /// <param name="folder">Where they keep their sessions, if that is to outlive them.</param>
    /// <param name="count">How many, if the kind is not to decide.</param>
    /// <param name="hocon">Further settings of the nodes.</param>
    /// <param name="environment">Further environment variables of the nodes.</param>
    internal static async Task<Servers> StartAsync(
        SessionKind kind,
        int bytes,
        CancellationToken cancellationToken,
        string? build = null,
        string folder = "",
        int? count = null,
        string hocon = "",
        Dictionary<string, string>? environment = null)
    {
        var servers = new Servers(kind, bytes, build, folder, hocon, environment);
        try
        {
            if (kind is SessionKind.Redis or SessionKind.Moving) servers.StartRedis();
            for (var left = count ?? (kind.IsClustered() ? 2 : 1); left > 0; left--) await servers.AddAsync(cancellationToken);
            return servers;
        }
        catch
        {
            await servers.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts one more, and waits until it has everything.</summary>
    internal async Task AddAsync(CancellationToken cancellationToken)
    {
        var ports = FreePorts.Find(2);
        if (_seed == 0) _seed = ports[1];
        Ports.Add(ports[0]);
        if (folder is not "" && kind is not SessionKind.Kept) _environment["AkkaSessions__Folder"] = Path.Combine(folder, $"{Count}");
        var arguments = new ServerArguments(kind, ports[0], ports[1], _seed, bytes, folder, hocon);
        _processes.Add(ChildProcess.Start("server", arguments.Words(), build: build, environment: _environment));
        _clients.Add(new() { BaseAddress = new(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{ports[0]}")), Timeout = Timeout.InfiniteTimeSpan });
        var members = kind.IsClustered() ? Count : 1;
        await WaitAsync(Count - 1, "/members", answer => answer == members, cancellationToken);
    }

    /// <summary>Ends one at once, as a crash does.</summary>
    internal void Kill(int server) => _processes[server].Kill();

    /// <summary>Stops one as its host does, and waits until it has left.</summary>
    internal async Task LeaveAsync(int server, CancellationToken cancellationToken)
    {
        await _processes[server].StandardInput.WriteLineAsync("leave");
        await _processes[server].WaitForExitAsync(cancellationToken);
    }

    /// <summary>One stands still, as if its machine did, until <see cref="GoOn"/>.</summary>
    internal void Stop(int server) => Libc.Signal(_processes[server], Libc.SigStop);

    internal void GoOn(int server) => Libc.Signal(_processes[server], Libc.SigCont);

    internal async Task<long> AskAsync(int server, string path, CancellationToken cancellationToken)
    {
        var answer = await _clients[server].GetStringAsync(path, cancellationToken);
        return answer.Length == 0 ? 0 : long.Parse(answer, CultureInfo.InvariantCulture);
    }

    /// <summary>Returns null if it does not listen yet, or no more.</summary>
    internal async Task<long?> TryAskAsync(int server, string path, CancellationToken cancellationToken)
    {
        try
        {
            return await AskAsync(server, path, cancellationToken);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    internal async Task WaitAsync(int server, string path, Func<long, bool> isReached, CancellationToken cancellationToken)
    {
        while (!(await TryAskAsync(server, path, cancellationToken) is { } answer && isReached(answer)))
        {
            if (_processes[server].HasExited) throw new InvalidOperationException($"Server {server} has ended.");
            await Task.Delay(Pause, cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients) client.Dispose();
        foreach (var process in Processes) await ChildProcess.EndAsync(process);
    }

    private void StartRedis()
    {
        var port = FreePorts.FindOne();
        _redis = RedisProcess.Start(port);
        if (kind is SessionKind.Redis) _seed = port;
        else _environment["Redis"] = string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port}");
    }
}
