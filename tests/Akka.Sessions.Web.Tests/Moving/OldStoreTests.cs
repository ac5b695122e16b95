using System.Diagnostics.Metrics;
using Akka.Sessions.InProcess.Tests.Cluster;
using Akka.Sessions.Web.Moving;
using Akka.Sessions.Web.Requests;
using Akka.Sessions.Web.Tests.Explorer;
using Akka.Sessions.Web.Tests.Fakes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Session;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Akka.Sessions.Web.Tests.Moving;

/// <summary>The cache and the progress of the move, without a node.</summary>
public sealed class OldStoreTests : IDisposable
{
    private const string Key = "key";

    private readonly FaultyCache _cache = new();
    private readonly ModelCluster _cluster = new();
    private readonly ShiftedTime _clock = new();
    private readonly LogLines _log = new();
    private readonly WebApplication _app;

    public OldStoreTests()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders().AddProvider(_log);
        _cache.AddTo(builder.Services.AddSession(session => session.IOTimeout = TimeSpan.FromMilliseconds(10)).AddDataProtection());
        builder.Services.MoveAkkaSessionsFromCache().AddSingleton<TimeProvider>(_clock).AddSingleton<ISessionManager>(_cluster);
        _app = builder.Build();
    }

    private OldStore Store => _app.Services.GetRequiredService<OldStore>();

    public void Dispose() => ((IDisposable)_app).Dispose();

    [Fact]
    public async Task Nobody_waits_for_a_cache_that_hangs_until_it_answers_again()
    {
        _cache.Outcome = new TaskCompletionSource().Task;
        for (var request = 0; request < 10; request++) Assert.Null(await Store.ReadAsync(Key));
        Assert.Equal(OldStore.FailuresInARow, _cache.Calls.Count);

        _cache.Outcome = Task.CompletedTask;
        await Store.RecoverAsync();

        Assert.NotNull(await Store.ReadAsync(Key));
        Assert.Equal(["Warning 4102", "Information 4103"], Events());
    }

    [Fact]
    public async Task It_is_logged_when_too_many_ends_wait_for_the_cache()
    {
        _cache.Outcome = Task.FromException(new IOException("The cache is down."));
        for (var number = 0; number < OldStore.MostWaitingEnds; number++) await Store.EndAsync($"{number}");
        Assert.Equal(["Warning 4102"], Events());

        await Store.EndAsync(Key);

        Assert.Equal(["Warning 4102", "Error 4108"], Events());
    }

    [Fact]
    public async Task A_write_that_arrives_after_its_timeout_undoes_no_later_change()
    {
        await WriteAsOldNodeAsync("a");
        var (session, link) = await TakeOverAsync();
        var late = new TaskCompletionSource();
        _cache.Outcome = late.Task;
        session.Set("b", [1]);
        await link.SaveAsync(session);
        session.Set("c", [1]);
        await session.CommitAsync();

        late.SetResult();
        await Eventually.TrueAsync(() => OldEntry.Read(_cache.Get(Key)).Version is not null);
        await (await LinkAsync(session)).UpdateAsync(session);

        Assert.Equal(["a", "b", "c"], session.Names.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_value_that_ends_like_a_version_is_a_value()
    {
        byte[] forged = [.. Enumerable.Repeat(byte.MaxValue, 8), .. "akka.ver"u8];
        await WriteAsOldNodeAsync("typed", forged);

        var entry = OldEntry.Read(_cache.Get(Key));

        Assert.True(entry.IsOfOldNode);
        Assert.Equal(forged, entry.Attributes["typed"]);
        Assert.True(OldEntry.Read([2, 0, 0, 9]).IsEmpty);
    }

    [Fact]
    public async Task The_move_is_done_one_idle_timeout_after_the_last_change_by_an_old_node()
    {
        var progress = Store.Progress;
        await WriteAsOldNodeAsync("a");
        _clock.Pass(TimeSpan.FromMinutes(15));
        var (session, link) = await TakeOverAsync();
        _clock.Pass(TimeSpan.FromMinutes(15));
        Assert.Equal(0, Done());

        // A node that reads the entry of another moving node before that node's commit has seen no old node.
        var behind = (await ((ISessionManager)_cluster).FindAsync(session.Id)).Session!;
        session.Set("b", [1]);
        await link.SaveAsync(session);
        await (await LinkAsync(behind)).UpdateAsync(behind);
        Assert.Contains("b", behind.Names);
        _clock.Pass(TimeSpan.FromMinutes(6));
        Assert.Equal(1, Done());

        await WriteAsOldNodeAsync("c");
        await (await LinkAsync(behind)).UpdateAsync(behind);
        Assert.Equal(0, Done());
        Assert.Equal(["Information 4100", "Warning 4101"], Events());

        int Done()
        {
            progress.LogChange();
            return ReadGauge("akka.sessions.move.done");
        }
    }

    private int ReadGauge(string name)
    {
        var (value, scope) = (-1, _app.Services.GetRequiredService<IMeterFactory>());
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, own) =>
        {
            if (instrument.Meter.Scope == scope && instrument.Name == name) own.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<int>((_, measured, _, _) => value = measured);
        listener.Start();
        listener.RecordObservableInstruments();
        return value;
    }

    private IEnumerable<string> Events() => _log.Lines.Select(line => string.Join(' ', line.Split(' ')[..2]));

    private Task WriteAsOldNodeAsync(string name, byte[]? value = null)
    {
        var session = new DistributedSessionStore(_cache, NullLoggerFactory.Instance)
            .Create(Key, TimeSpan.FromMinutes(20), Timeout.InfiniteTimeSpan, () => true, isNewSessionKey: true);
        session.Set(name, value ?? [1]);
        return session.CommitAsync();
    }

    private async Task<(IReplicatedSession Session, EntryLink Link)> TakeOverAsync()
    {
        var session = ((ISessionManager)_cluster).Create();
        var link = await LinkAsync(session);
        Assert.True(await link.TakeOverAsync(session, keepsShownId: true));
        return (session, link);
    }

    private async Task<EntryLink> LinkAsync(IReplicatedSession session) =>
        new(Store, new(_app.Services.GetRequiredService<WebSessions>()), session, Key, await Store.ReadAsync(Key));
}
