using Microsoft.Extensions.Logging;

namespace Akka.Sessions.Web.Moving;

/// <summary>The log events of the move, ids 4100 to 4119.</summary>
internal static partial class Log
{
    /// <summary>The events that may come with every request. Their repeats are counted.</summary>
    public static readonly int[] Throttled = [4102, 4104, 4108];

    [LoggerMessage(4100, LogLevel.Information,
        "This node has seen no change by an old node for {IdleTimeout}. When all nodes have logged this and no old node runs, remove "
        + "MoveAkkaSessionsFromCache() and the cache")]
    public static partial void MoveDone(this ILogger log, TimeSpan idleTimeout);

    [LoggerMessage(4101, LogLevel.Warning, "An old node has changed a session in the cache again. Keep MoveAkkaSessionsFromCache()")]
    public static partial void OldNodeBack(this ILogger log);

    [LoggerMessage(4102, LogLevel.Warning,
        "A call to the cache of the old nodes has failed. Visitors go on with what the nodes have, and old nodes miss their changes")]
    public static partial void OldStoreFailed(this ILogger log, Exception cause);

    [LoggerMessage(4103, LogLevel.Information, "The cache of the old nodes answers again")]
    public static partial void OldStoreBack(this ILogger log);

    [LoggerMessage(4104, LogLevel.Warning, "Session {Session} lacks some of what the cache of the old nodes has. {Reason}")]
    public static partial void NotTakenOver(this ILogger log, string session, string reason);

    [LoggerMessage(4105, LogLevel.Warning,
        "MoveAkkaSessionsFromCache() uses a cache in the memory of this process, which has no sessions of other nodes. Keep the line of "
        + "the cache that has the sessions now, such as AddStackExchangeRedisCache(…)")]
    public static partial void OldStoreInMemory(this ILogger log);

    [LoggerMessage(4106, LogLevel.Warning,
        "The Data Protection keys are only in Redis, so its removal would sign everybody out. Add PersistKeysToAkkaSessions() before "
        + "you remove MoveAkkaSessionsFromCache(), or copy the keys to another place")]
    public static partial void KeysOnlyInRedis(this ILogger log);

    [LoggerMessage(4107, LogLevel.Warning,
        "The Data Protection keys of the old nodes could not be read. This node uses those of its cluster")]
    public static partial void OldKeysNotRead(this ILogger log, Exception cause);

    [LoggerMessage(4108, LogLevel.Error,
        "{Count} ended sessions wait for the cache of the old nodes, and further ones are not remembered. Old nodes will serve those again "
        + "until they expire, unless you empty the cache")]
    public static partial void EndNotRemembered(this ILogger log, int count);
}
