using Microsoft.Extensions.Logging;

namespace Akka.Sessions.DistributedCache;

/// <summary>What the distributed cache logs: ids 2110 to 2119.</summary>
internal static partial class Log
{
    /// <summary>The events that one fault may cause in every call.</summary>
    public static readonly int[] OfEveryCall = [2110, 2111];

    [LoggerMessage(2110, LogLevel.Warning, "The distributed cache cannot be written, so requests go on without it: {Reason}")]
    public static partial void CacheNotWritten(this ILogger log, string reason);

    [LoggerMessage(2111, LogLevel.Warning, "The distributed cache does not keep an entry of {Bytes} bytes: it takes up to {Most}")]
    public static partial void EntryTooBig(this ILogger log, long bytes, long most);

    [LoggerMessage(2112, LogLevel.Error, "The distributed cache could not look for entries to remove. It tries again in a second")]
    public static partial void SweepFailed(this ILogger log, Exception failure);

    [LoggerMessage(2113, LogLevel.Error,
        "HybridCache could not be told that another node has changed an entry. It may use its own copy until that expires")]
    public static partial void CopyNotRemoved(this ILogger log, Exception failure);
}
