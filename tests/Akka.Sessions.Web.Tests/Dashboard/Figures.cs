namespace Akka.Sessions.Web.Tests.Dashboard;

/// <summary>Statistics of a node that has counted nothing, for a test to say what it has.</summary>
internal static class Figures
{
    public static SessionStatistics None { get; } = new()
    {
        Active = 0, MostActive = 0, Created = 0, Expired = 0, Invalidated = 0, IdChanges = 0, Rejected = 0,
        RefusedAttributes = new Dictionary<string, long>(StringComparer.Ordinal), LongestLife = default, AverageLife = default,
        DroppedEvents = 0, LookupsNotAsked = 0, RefusedMessages = 0, RefusedGreetings = 0, RefusedLeases = 0, SentAccesses = 0,
        Gaps = 0, RepairsAsked = 0, RepairsServed = 0, RetainedBytes = 0, Tombstones = 0, WritesFromTheFuture = 0, DifferingSettings = 0,
        IsTransferred = true, TransferSharesIn = 0, TransferShares = 0, TransferPages = 0, TransferBytes = 0,
        DigestsCompared = 0, DigestsDiffering = 0, Messages = new Dictionary<string, MessageCount>(StringComparer.Ordinal),
        BytesIn = 0, BytesOut = 0, Peers = [],
    };
}
