using System.Text;
using Akka.Actor;
using Akka.Sessions.BackupCache;
using Akka.Sessions.Web.BackupCache;
using Akka.Sessions.Web.Tests.Fakes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging;

namespace Akka.Sessions.Web.Tests.BackupCache;

/// <summary>A developer restarts an application again and again, and does not want to sign in each time.</summary>
public sealed class DevelopmentTests : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("akka-sessions-");
    private readonly LogLines _log = new();

    private IEnumerable<FileInfo> Files => _home.EnumerateFiles("*.session", SearchOption.AllDirectories);

    public void Dispose() => _home.Delete(recursive: true);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_session_and_what_the_shared_keys_protect_survive_a_restart(bool hasOwnSystem)
    {
        string secret;
        Browser visitor;
        await using (var first = await StartAsync(hasOwnSystem: hasOwnSystem))
        {
            visitor = Visit(first);
            Assert.Equal("tea", (await visitor.GetAsync("/tea")).Text);
            secret = (await visitor.GetAsync("/protect")).Text;
            // The process may be killed now: it needs no orderly end.
            await Eventually.TrueAsync(() => Files.Count() == 2);
            Assert.DoesNotContain(Files, file => Encoding.UTF8.GetString(File.ReadAllBytes(file.FullName)).Contains("tea", StringComparison.Ordinal));
            await first.StopAsync();
        }

        await using var second = await StartAsync(hasOwnSystem: hasOwnSystem);
        using var later = Visit(second).WithCookiesOf(visitor);

        Assert.Equal("tea, milk", (await later.GetAsync("/milk")).Text);
        Assert.Equal("ann", (await later.GetAsync($"/unprotect/{secret}")).Text);
        await second.StopAsync();
    }

    [Fact]
    public async Task Two_processes_and_two_applications_never_see_each_others_sessions()
    {
        await using var first = await StartAsync();
        using var visitor = Visit(first);
        await visitor.GetAsync("/tea");
        await Eventually.TrueAsync(() => Files.Any());

        await using var beside = await StartAsync();
        await using var other = await StartAsync(application: "Other");

        Assert.Equal("milk", (await Visit(beside).WithCookiesOf(visitor).GetAsync("/milk")).Text);
        Assert.Equal("milk", (await Visit(other).WithCookiesOf(visitor).GetAsync("/milk")).Text);
        Assert.Equal("tea, bread", (await visitor.GetAsync("/bread")).Text);
        Assert.Single(_log.Lines, line => line.StartsWith("Information 4037", StringComparison.Ordinal));
        foreach (var app in new[] { first, beside, other }) await app.StopAsync();
    }

    [Fact]
    public async Task Nothing_is_written_in_other_environments()
    {
        await using var app = await StartAsync("Production");
        await Visit(app).GetAsync("/tea");
        await app.StopAsync();

        Assert.Empty(_home.EnumerateFileSystemInfos());
    }

    [Fact]
    public async Task The_sessions_that_would_end_first_leave_when_there_are_too_many()
    {
        using var folder = OpenFolder(new HostingEnvironment { ApplicationName = "Shop", ContentRootPath = "/shop" }, mostBytes: 64 * 1024);
        Assert.NotNull(folder.Open());

        for (var minutes = 1; minutes <= 20; minutes++) await folder.SetAsync($"{minutes}", [1], TimeSpan.FromMinutes(minutes), CancellationToken.None);

        Assert.Null(await folder.GetAsync("1", CancellationToken.None));
        Assert.Equal([1], await folder.GetAsync("20", CancellationToken.None));
        Assert.InRange(Files.Count(), 8, 10);
    }

    [Fact]
    public void Without_a_folder_the_node_starts_and_says_why_nothing_is_kept()
    {
        File.WriteAllText(Path.Combine(_home.FullName, "Akka.Sessions"), "");
        using var folder = OpenFolder(new HostingEnvironment());

        Assert.Null(folder.Open());

        Assert.Contains("Akka.Sessions", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    private static Browser Visit(WebApplication app) => new(new SocketsHttpHandler { UseCookies = false }, new(app.Urls.Single()));

    private DevelopmentFolder OpenFolder(IHostEnvironment environment, long mostBytes = 1024 * 1024) =>
        new(environment, TimeProvider.System, LoggerFactory.Create(logging => logging.AddProvider(_log)))
        {
            Home = _home.FullName,
            MostBytes = mostBytes,
        };

    // As a process of its own would have it, and not a test: behind a server that listens.
    private async Task<WebApplication> StartAsync(string environment = "Development", string application = "Shop", bool hasOwnSystem = false)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = environment, ApplicationName = application });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<IDevelopmentCache>(services => OpenFolder(services.GetRequiredService<IHostEnvironment>()));
        builder.Services.AddDataProtection().SetApplicationName("shop").PersistKeysToAkkaSessions();
        // The container disposes of what it has created.
        if (hasOwnSystem) builder.Services.AddSingleton(_ => ActorSystem.Create("shop", Pages.Read("hocon", "tests.conf") + "akka.remote.dot-netty.tcp.port = 0"));
        var app = builder.Build();
        app.UseAkkaSessions();
        app.MapGet("/protect", (IDataProtectionProvider keys) => keys.CreateProtector("user").Protect("ann"));
        app.MapGet("/unprotect/{secret}", (IDataProtectionProvider keys, string secret) => keys.CreateProtector("user").Unprotect(secret));
        app.MapGet("/{item}", (HttpContext http, string item) =>
        {
            http.Session.SetString("cart", http.Session.GetString("cart") is { } cart ? $"{cart}, {item}" : item);
            return http.Session.GetString("cart");
        });
        await app.StartAsync();
        if (app.Services.GetService<ActorSystem>() is { } system) Cluster.Cluster.Get(system).Join(Cluster.Cluster.Get(system).SelfAddress);
        return app;
    }
}
