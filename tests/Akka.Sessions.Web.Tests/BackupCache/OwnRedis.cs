using System.Diagnostics;
using System.Globalization;
using Akka.Sessions.Web.Tests.Deploy;
using Akka.Sessions.Web.Tests.Fakes;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace Akka.Sessions.Web.Tests.BackupCache;

/// <summary>A Redis server of one test, which can be frozen, and can begin anew with nothing.</summary>
internal sealed class OwnRedis : IAsyncDisposable
{
    private readonly int _port = FreePorts.FindOne();
    private Process _server;

    private OwnRedis() => _server = Start();

    public string Address => $"127.0.0.1:{_port.ToString(CultureInfo.InvariantCulture)}";

    public static async Task<OwnRedis> StartAsync()
    {
        var redis = new OwnRedis();
        await redis.AnswersAsync();
        return redis;
    }

    public void AddTo(IServiceCollection services) => services.AddStackExchangeRedisCache(cache => cache.Configuration = Address);

    /// <summary>It accepts what is sent, and answers nothing until <see cref="ThawAsync"/>.</summary>
    public Task FreezeAsync() => SignalAsync("-STOP");

    public Task ThawAsync() => SignalAsync("-CONT");

    public async Task RestartEmptyAsync()
    {
        await EndAsync();
        _server = Start();
        await AnswersAsync();
    }

    /// <summary>Each key, and how long it will be there.</summary>
    public async Task<IReadOnlyDictionary<string, TimeSpan?>> LifetimesAsync()
    {
        await using var connection = await ConnectionMultiplexer.ConnectAsync(Address);
        var lifetimes = new Dictionary<string, TimeSpan?>(StringComparer.Ordinal);
        await foreach (var key in connection.GetServer(Address).KeysAsync())
            lifetimes[key.ToString()] = await connection.GetDatabase().KeyTimeToLiveAsync(key);
        return lifetimes;
    }

    public async ValueTask DisposeAsync() => await EndAsync();

    private Process Start() => Process.Start(
        new ProcessStartInfo(
            Debian.Find("redis-server")!, ["--port", _port.ToString(CultureInfo.InvariantCulture), "--bind", "127.0.0.1", "--save", ""])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
        })!;

    private async Task AnswersAsync()
    {
        _ = _server.StandardOutput.ReadToEndAsync();
        await using var connection = await ConnectionMultiplexer.ConnectAsync($"{Address},abortConnect=false");
        await Eventually.TrueAsync(() => connection.IsConnected);
    }

    private async Task EndAsync()
    {
        _server.Kill();
        await _server.WaitForExitAsync();
        _server.Dispose();
    }

    private async Task SignalAsync(string signal)
    {
        using var kill = Process.Start("kill", [signal, _server.Id.ToString(CultureInfo.InvariantCulture)]);
        await kill.WaitForExitAsync();
        Assert.Equal(0, kill.ExitCode);
    }
}
