using Akka.Sessions.InProcess.Tests.Cluster;
using Akka.Sessions.Web.Tests.Deploy;
using Akka.Sessions.Web.Tests.Fakes;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Playwright;

namespace Akka.Sessions.Browser.Tests.Circuit;

/// <summary>Two nodes of a Blazor application, and Debian's Chromium.</summary>
internal sealed class OpenCircuits : IAsyncDisposable
{
    /// <summary>In milliseconds: for what a browser does on a busy machine.</summary>
    public const float Timeout = 120_000;

    private readonly EphemeralDataProtectionProvider _keys = new();
    private readonly LogLines _log = new();
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    private OpenCircuits()
    {
    }

    public ShiftedTime Clock { get; } = new();

    public List<CircuitNode> Nodes { get; } = [];

    /// <summary>
    /// All errors, and the warnings of the application. The warnings about the cluster (2000 to 3999) are left out, because they come
    /// whenever a node starts slowly or its clock is moved.
    /// </summary>
    public IEnumerable<string> Log => _log.Lines.Where(line => line.Split(' ', 3) is not ["Warning", ['2' or '3', _, _, _], _]);

    public static async Task<OpenCircuits> StartAsync()
    {
        var circuits = new OpenCircuits();
        for (var i = 0; i < 2; i++)
        {
            var node = new CircuitNode(circuits.Clock, circuits._keys, circuits._log);
            circuits.Nodes.Add(node);
            Akka.Cluster.Cluster.Get(node.System).Join(Akka.Cluster.Cluster.Get(circuits.Nodes[0].System).SelfAddress);
        }

        await Eventually.TrueAsync(
            () => circuits.Nodes.TrueForAll(node => node.Manager.Status is { IsReady: true, Members.Count: 2 }),
            () => string.Join('\n', circuits._log.Lines));
        circuits._playwright = await Playwright.CreateAsync();
        circuits._browser = await circuits._playwright.Chromium.LaunchAsync(
            new() { ExecutablePath = Debian.Find(OpenShops.Program), Args = OpenShops.Arguments, Timeout = Timeout });
        return circuits;
    }

    /// <summary>The page of a node before somebody new, once its circuit is there.</summary>
    public async Task<IPage> VisitAsync(CircuitNode node)
    {
        var somebody = await _browser!.NewContextAsync();
        somebody.SetDefaultTimeout(Timeout);
        var page = await somebody.NewPageAsync();
        await page.GotoAsync(node.At("/"));
        await Assertions.Expect(page.Locator("button")).ToBeEnabledAsync(new() { Timeout = Timeout });
        return page;
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        _playwright?.Dispose();
        foreach (var node in Nodes) await node.DisposeAsync();
    }
}
