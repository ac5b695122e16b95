using System.Diagnostics;

namespace Akka.Sessions.TestSupport;

/// <summary>Promises that are played one after the other. <c>.ci/run</c> counts the lines that begin with 'ok' and 'FAIL'.</summary>
public static class Steps
{
    /// <summary>Returns the exit code. What a step returns is what was seen; the first one that fails is the last.</summary>
    public static async Task<int> PlayAsync(
        IReadOnlyList<(string Promise, Func<Task<string>> Play)> steps, CancellationToken interrupted)
    {
        for (var at = 0; at < steps.Count; at++)
        {
            var since = Stopwatch.StartNew();
            try
            {
                var seen = await steps[at].Play();
                Console.WriteLine($"ok   {at + 1}. {steps[at].Promise}: {seen} ({since.Elapsed.TotalSeconds:0} s)");
            }
            catch (Exception e)
            {
                Console.WriteLine($"FAIL {at + 1}. {steps[at].Promise}: {(interrupted.IsCancellationRequested ? "interrupted" : e.Message)}");
                return 1;
            }
        }

        return 0;
    }
}
