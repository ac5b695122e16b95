using Akka.Sessions.SharedState;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Akka.Sessions.Web.Health;

/// <summary>
/// Whether a load balancer may send requests here. If not, the description says what is missing. The node is only degraded if members are
/// missing, unreachable or behind, settings differ, the cache fails, the memory is full everywhere, or each node is alone: no other node
/// would serve better.
/// </summary>
internal sealed class ReadyCheck(ISessionManager manager, LoneNodes loneNodes) : IHealthCheck
{
    private const string Alone = "alone";
    private const string MissingNodes = "missing";
    private const string Unreachable = "unreachable";
    private const string Lagging = "lagging";
    private const string Cache = "cache";
    private const string Memory = "memory";

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var status = manager.Status;
        var data = Data(status);
        var stands = $"{status.SessionCount} sessions, {status.Members.Count} nodes, {status.Unreachable.Count} of them unreachable.";
        var result = !status.IsReady
            ? new(context.Registration.FailureStatus, $"Not ready: {string.Join("; ", Missing(status))}.", data: data)
            : data.Count > 0
                ? HealthCheckResult.Degraded(string.Join(' ', Amiss(status, data).Prepend(stands)), data: data)
                : HealthCheckResult.Healthy(stands);
        return Task.FromResult(result);
    }

    // Only problems have an entry. That of a setting has its key, with the value here and each other value with its member.
    private Dictionary<string, object> Data(SessionManagerStatus status)
    {
        var data = status.Differences.GroupBy(difference => difference.Key, StringComparer.Ordinal).ToDictionary(
            same => same.Key,
            object (same) => string.Join(
                ", ", same.Select(there => $"{there.MemberValue} on {there.Member}").Prepend($"{same.First().Value} here")),
            StringComparer.Ordinal);
        if (status.Unreachable.Count > 0) data[Unreachable] = string.Join(", ", status.Unreachable);
        if (status.Missing.Count > 0) data[MissingNodes] = string.Join("; ", status.Missing);
        if (status.Lagging.Count > 0) data[Lagging] = string.Join(", ", status.Lagging);
        if (status.IsCacheFailing) data[Cache] = "accepts no sessions";
        if (loneNodes.SharedAddress is { } address) data[Alone] = $"beside others at {address}";
        if (!manager.HasRoom) data[Memory] = "nearly full";
        if (!status.IsTransferred) data["transfer"] = Progress(status);
        return data;
    }

    private static IEnumerable<string> Amiss(SessionManagerStatus status, Dictionary<string, object> data)
    {
        if (data.TryGetValue(Unreachable, out var unreachable)) yield return $"Unreachable: {unreachable}.";
        if (data.TryGetValue(MissingNodes, out var missing)) yield return $"Missing: {missing}.";
        if (data.TryGetValue(Lagging, out var lagging)) yield return $"Commits do not get through to or from {lagging}.";
        if (data.TryGetValue(Cache, out var cache)) yield return $"The cache {cache}.";
        if (data.TryGetValue(Alone, out var beside))
            yield return $"This node is alone {beside}, and visitors lose their sessions between them: name all in AkkaSessions:Nodes.";
        if (data.TryGetValue(Memory, out var memory)) yield return $"The memory of a node is {memory}: new sessions are refused.";
        string[] keys = [.. status.Differences.Select(difference => difference.Key).Distinct(StringComparer.Ordinal)];
        if (keys.Length > 0) yield return $"Settings differ: {string.Join("; ", keys.Select(key => $"{key} is {data[key]}"))}.";
    }

    private static IEnumerable<string> Missing(SessionManagerStatus status)
    {
        if (!status.IsAlive) yield return "the actor system has ended or was removed from its cluster";
        if (status.IsDraining) yield return "the node is drained or being stopped";
        var missing = MemberState.MissingOf(
            status.IsUp, status.IsTransferred, status.IsLinked, status.Awaited, status.TransferSharesIn, status.TransferShares);
        foreach (var reason in missing) yield return reason;
    }

    private static string Progress(SessionManagerStatus status) => $"{status.TransferSharesIn} of {status.TransferShares} shares";
}
