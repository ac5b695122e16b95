using System.Diagnostics;
using System.Globalization;
using System.Net;

namespace RollingUpdate;

/// <summary>Three nodes of <c>eng/CartServer</c> whose secret changes while ten browsers write.</summary>
/// <param name="usesHosting">Whether the nodes use Akka.Hosting.</param>
/// <param name="interrupted">Cancels everything.</param>
internal sealed class SecretCluster(bool usesHosting, CancellationToken interrupted) : IAsyncDisposable
{
    private const int Writers = 10;
    private const string Text = "secret-text";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // Longer than a node waits for silent nodes before it serves alone.
    private static readonly TimeSpan OutsiderTime = TimeSpan.FromSeconds(45);

    private readonly Shops _nodes = new(interrupted);

    // The last one writes only at the start, so that its cart has to be transferred to each new node.
    private readonly HttpClient[] _browsers = [.. Enumerable.Range(0, Writers + 1).Select(_ => new HttpClient())];
    private readonly int[] _apples = new int[Writers + 1];
    private string _token = "";

    /// <summary>Starts the nodes without the setting, fills the carts, and protects a token.</summary>
    public async Task<string> StartAsync(string build)
    {
        for (var node = 0; node < Shops.Count; node++) _nodes.Start(node, build, Settings(secret: null));
        for (var node = 0; node < Shops.Count; node++) await _nodes.ReadyAsync(node);
        for (var browser = 0; browser <= Writers; browser++) await AddAsync(browser, node: 0);
        _token = await GetAsync(0, 0, $"/protect?text={Text}");
        return await CheckAsync();
    }

    /// <summary>Replaces one node after the other. Meanwhile the browsers write at the other two, and no request may fail.</summary>
    public async Task<string> UpdateAsync(string build, string secret)
    {
        var seen = "";
        for (var node = 0; node < Shops.Count; node++)
        {
            var (away, replacing) = (node, _nodes.ReplaceAsync(node, build, Settings(secret)));
            await Task.WhenAll(Enumerable.Range(0, Writers).Select(browser => WriteAsync(browser, away, replacing)).Append(replacing));
            seen = await CheckAsync();
        }

        return seen;
    }

    /// <summary>Starts a copy of the application for each secret. None may become ready, or get a cart or a key.</summary>
    public async Task<string> RefuseAsync(string build, params string?[] secrets)
    {
        var reasons = await Task.WhenAll(secrets.Select((secret, number) => RefuseAsync(Shops.Count + number, build, secret)));
        await CheckAsync();
        return string.Join(" | ", reasons);
    }

    public async ValueTask DisposeAsync()
    {
        await _nodes.DisposeAsync();
        foreach (var browser in _browsers) browser.Dispose();
    }

    private async Task<string> RefuseAsync(int node, string build, string? secret)
    {
        _nodes.Start(node, build, Settings(secret, outsider: node));
        await _nodes.ListensAsync(node);
        var reason = "";
        for (var since = Stopwatch.StartNew(); since.Elapsed < OutsiderTime; await Task.Delay(Pause * 10, interrupted))
        {
            (var status, reason) = await AskAsync("/health/ready");
            if (status is HttpStatusCode.OK) throw Failure($"An outsider is ready: {reason}");
            if (await AskAsync("/cart") is (HttpStatusCode.OK, not "0")) throw Failure("An outsider has a cart.");
            if (await AskAsync("/sessions") is (HttpStatusCode.OK, not "0")) throw Failure("An outsider has sessions.");
        }

        if ((await AskAsync($"/unprotect?text={_token}")).Body is Text) throw Failure("An outsider has the keys.");
        return reason.Contains("secret", StringComparison.OrdinalIgnoreCase) ? reason : throw Failure($"An outsider says: {reason}");

        async Task<(HttpStatusCode Status, string Body)> AskAsync(string path)
        {
            using var response = await _browsers[Writers].GetAsync(new Uri(_nodes.UrlOf(node), path), interrupted);
            return (response.StatusCode, await response.Content.ReadAsStringAsync(interrupted));
        }
    }

    private async Task WriteAsync(int browser, int away, Task replacing)
    {
        for (var write = browser; !replacing.IsCompleted; write++)
        {
            await AddAsync(browser, (away + 1 + (write % 2)) % Shops.Count);
            await Task.Delay(Pause, interrupted);
        }
    }

    private Task AddAsync(int browser, int node) => ExpectAsync(browser, node, "/add", ++_apples[browser]);

    private async Task<string> CheckAsync()
    {
        for (var node = 0; node < Shops.Count; node++)
        {
            for (var browser = 0; browser <= Writers; browser++) await ExpectAsync(browser, node, "/cart", _apples[browser]);
            await GetAsync(0, node, $"/unprotect?text={_token}");
        }

        return $"{_apples.Sum()} apples";
    }

    private async Task ExpectAsync(int browser, int node, string path, int apples)
    {
        var seen = int.Parse(await GetAsync(browser, node, path), CultureInfo.InvariantCulture);
        if (seen != apples) throw Failure($"Node {node + 1} has {seen} of {apples} apples.");
    }

    private async Task<string> GetAsync(int browser, int node, string path)
    {
        using var response = await _browsers[browser].GetAsync(new Uri(_nodes.UrlOf(node), path), interrupted);
        if (!response.IsSuccessStatusCode) throw Failure($"Node {node + 1} answers {path} with {(int)response.StatusCode}.");
        return await response.Content.ReadAsStringAsync(interrupted);
    }

    private string[] Settings(string? secret, int? outsider = null)
    {
        string[] settings = [$"--Hosting={usesHosting}", $"--AkkaSessions:Nodes={_nodes.ListWith(outsider)}"];
        return secret is null ? settings : [.. settings, $"--AkkaSessions:Secret={secret}"];
    }

    private InvalidOperationException Failure(string what) => new($"{(usesHosting ? "With" : "Without")} Akka.Hosting: {what}\n{_nodes}");
}
