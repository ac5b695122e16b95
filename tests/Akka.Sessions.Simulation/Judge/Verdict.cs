using System.Diagnostics.CodeAnalysis;

namespace Akka.Sessions.Simulation.Judge;

/// <summary>A promise that was not kept.</summary>
internal sealed class BrokenPromiseException(string message) : Exception(message);

internal static class Verdict
{
    /// <exception cref="BrokenPromiseException">The promise doesn't hold.</exception>
    public static void Require([DoesNotReturnIf(false)] bool holds, string broken)
    {
        if (!holds) throw new BrokenPromiseException(broken);
    }
}
