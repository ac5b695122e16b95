using System.Diagnostics;

namespace Akka.Sessions.Web.Tests.Fakes;

internal static class Eventually
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    /// <summary>Waits for a condition; gives up only where something hangs, and then says how things stand.</summary>
    public static Task TrueAsync(Func<bool> condition, Func<string>? describe = null) =>
        TrueAsync(() => Task.FromResult(condition()), describe);

    /// <inheritdoc cref="TrueAsync(Func{bool}, Func{string}?)"/>
    public static async Task TrueAsync(Func<Task<bool>> condition, Func<string>? describe = null)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            Assert.True(watch.Elapsed < Timeout, $"The condition did not become true. {describe?.Invoke()}");
            await Task.Delay(5);
        }
    }
}
