namespace Akka.Sessions.Telemetry;

/// <summary>Collects the figures of a node from where they are counted.</summary>
internal static class StatisticsCollector
{
    public static SessionStatistics Board(ManagerBoard board)
    {
        var (counters, traffic, transfer) = (board.Counters, board.Counters.Traffic.Counts, board.Standing.Transfer);
        return new()
        {
            Active = board.Sessions.LiveCount,
            MostActive = board.Sessions.MostLive,
            Created = counters[Figure.Created],
            Expired = counters[Figure.Expired],
            Invalidated = counters[Figure.Invalidated],
            IdChanges = counters[Figure.IdChanges],
            Rejected = counters[Figure.Rejected],
            RefusedAttributes = new Dictionary<string, long>(counters.RefusedAttributes, StringComparer.Ordinal),
            LongestLife = counters.LongestLife,
            AverageLife = counters.AverageLife,
            DroppedEvents = counters[Figure.DroppedEvents],
            LookupsNotAsked = counters[Figure.LookupsNotAsked],
            RefusedMessages = counters[Figure.RefusedMessages],
            RefusedGreetings = counters[Figure.RefusedGreetings],
            RefusedLeases = counters[Figure.RefusedLeases],
            SentAccesses = counters[Figure.SentAccesses],
            Gaps = counters[Figure.Gaps],
            RepairsAsked = counters[Figure.RepairsAsked],
            RepairsServed = counters[Figure.RepairsServed],
            RetainedBytes = counters[Figure.RetainedBytes],
            Tombstones = (int)counters[Figure.Tombstones],
            WritesFromTheFuture = counters[Figure.WritesFromTheFuture],
            DifferingSettings = board.Standing.Differences.Count,
            IsTransferred = board.Standing.HasAllCopies,
            TransferSharesIn = transfer.SharesIn,
            TransferShares = transfer.Shares,
            TransferPages = transfer.Pages,
            TransferBytes = transfer.Bytes,
            DigestsCompared = counters[Figure.DigestsCompared],
            DigestsDiffering = counters[Figure.DigestsDiffering],
            Messages = traffic.GroupBy(count => count.Kind, StringComparer.Ordinal).ToDictionary(
                kind => kind.Key,
                kind => new MessageCount(kind.Sum(count => count.Sent), kind.Sum(count => count.Received)),
                StringComparer.Ordinal),
            BytesIn = traffic.Sum(count => count.BytesReceived),
            BytesOut = traffic.Sum(count => count.BytesSent),
            Peers = [.. board.Peers.Select(peer => Peer(
                peer, [.. traffic.Where(count => count.Peer == peer.Member)], counters.Traffic.PublishedTo(peer.Member)))],
        };
    }

    private static PeerStatistics Peer(
        PeerFigures peer, TrafficCount[] traffic, (long Messages, long Bytes) published) => new(
        peer.Member,
        peer.Behind,
        peer.Ahead,
        traffic.Sum(count => count.Received),
        published.Messages + traffic.Sum(count => count.Sent),
        traffic.Sum(count => count.BytesReceived),
        published.Bytes + traffic.Sum(count => count.BytesSent))
        {
            IsDraining = peer.IsDrained,
        };
}
