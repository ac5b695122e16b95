using Akka.Hosting;
using Akka.Sessions.InProcess.Tests.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Sessions.InProcess.Tests.Folders;

/// <summary>One host after the other with the same folder, and what a person reads when that can't work.</summary>
public sealed class FolderHostTests : IDisposable
{
    private const string Old = "the former secret of this test";
    private const string New = "the next secret of this test";

    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("akka-sessions-");

    [Fact]
    public async Task Sessions_outlive_the_only_node_and_a_rotation_of_the_secret_and_a_wrong_secret_destroys_nothing()
    {
        var id = await RunAsync(Old, CreateAsync);

        var refusal = await RefusedAsync(options => options.Secret = New);
        Assert.Contains("another secret", refusal, StringComparison.Ordinal);
        await RunAsync($"{New}, {Old}", manager => manager.CountAsync().AsTask());

        Assert.NotNull((await RunAsync(New, manager => manager.FindAsync(id).AsTask())).Session);
        Assert.DoesNotContain(
            _home.GetFiles("*", SearchOption.AllDirectories),
            file => File.ReadAllText(file.FullName).Contains("eggs and ham", StringComparison.Ordinal));
    }

    [Fact]
    public async Task With_Akka_Hosting_sessions_outlive_the_only_node()
    {
        var port = FreePorts.FindOne();
        var hocon = $$"""
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            akka.cluster.seed-nodes = ["akka.tcp://test@127.0.0.1:{{port}}"]
            """;

        var id = await RunAsync(Old, CreateAsync, AddAkka);

        Assert.NotNull((await RunAsync(Old, manager => manager.FindAsync(id).AsTask(), AddAkka)).Session);

        void AddAkka(IServiceCollection services) =>
            services.AddAkka("test", (akka, provider) => akka.WithSessions(provider).AddHocon(hocon, HoconAddMode.Prepend));
    }

    [Fact]
    public async Task A_folder_that_another_process_uses_stops_the_start() =>
        Assert.Contains("another process", await RunAsync(Old, _ => RefusedAsync(_ => { })), StringComparison.Ordinal);

    [Theory]
    [InlineData(null)]
    [InlineData("none")]
    public async Task A_folder_needs_a_secret(string? secret) =>
        Assert.Contains("AkkaSessions:Secret", await RefusedAsync(options => options.Secret = secret), StringComparison.Ordinal);

    [Fact]
    public async Task A_folder_is_refused_with_a_number_of_copies() =>
        Assert.Contains("copies is 2", await RefusedAsync(options => options.Hocon += "\nakka.sessions.copies = 2"), StringComparison.Ordinal);

    [Fact]
    public async Task A_folder_is_refused_with_a_backup_cache() => Assert.Contains(
        "backup cache",
        await RefusedAsync(_ => { }, services => services.AddSingleton<ISessionCache>(new SharedCache())),
        StringComparison.Ordinal);

    public void Dispose() => _home.Delete(recursive: true);

    private static async Task<SessionId> CreateAsync(ISessionManager manager)
    {
        var session = manager.Create();
        session.Set("cart", SessionSteps.Bytes("eggs and ham"));
        await session.CommitAsync();
        return session.Id;
    }

    private async Task<T> RunAsync<T>(string secret, Func<ISessionManager, Task<T>> use, Action<IServiceCollection>? services = null)
    {
        using var host = HostWith(options => options.Secret = secret, services);
        await host.StartAsync();
        var manager = host.Services.GetRequiredService<ISessionManager>();
        await Eventually.HoldsAsync("the host ready", () => manager.Status.IsReady);
        var result = await use(manager);
        await host.StopAsync();
        return result;
    }

    private async Task<string> RefusedAsync(Action<SessionsOptions> configure, Action<IServiceCollection>? services = null)
    {
        using var host = HostWith(configure, services);
        var refusal = await Assert.ThrowsAsync<SessionSettingsException>(() => host.StartAsync());
        Assert.Contains("AkkaSessions:Folder", refusal.Message, StringComparison.Ordinal);
        return refusal.Message;
    }

    private IHost HostWith(Action<SessionsOptions> configure, Action<IServiceCollection>? services)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { ContentRootPath = _home.FullName });
        builder.Services.AddSessionManager(options =>
        {
            (options.Folder, options.Secret, options.DrainDelay) = ("sessions", Old, TimeSpan.Zero);
            if (services is null) options.Hocon = "akka.logger-startup-timeout = 2 m";
            configure(options);
        });
        services?.Invoke(builder.Services);
        return builder.Build();
    }
}
