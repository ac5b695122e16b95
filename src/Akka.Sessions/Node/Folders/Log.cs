using Microsoft.Extensions.Logging;

namespace Akka.Sessions.Folders;

/// <summary>Log events about the folder, with ids 2400 to 2409.</summary>
internal static partial class Log
{
    [LoggerMessage(2400, LogLevel.Information, "Read {Sessions} sessions and {Keys} keys from {Folder} in {Time}")]
    public static partial void FolderRead(this ILogger log, int sessions, int keys, string folder, TimeSpan time);

    [LoggerMessage(2401, LogLevel.Error,
        "{File} is damaged at byte {Position}: {Cause}. The folder may lack the end of a session, so this node uses none of its sessions. "
        + "It gets those of the other nodes, if there are any. The files are kept as *.damaged")]
    public static partial void FolderDamaged(this ILogger log, string file, long position, string cause);

    [LoggerMessage(2402, LogLevel.Error,
        "The folder can't be written. This node has deleted its sessions there, because they would miss later changes, and tries again "
        + "every {Interval}. Until then they don't outlive its process")]
    public static partial void FolderFailed(this ILogger log, TimeSpan interval, Exception cause);

    [LoggerMessage(2403, LogLevel.Error,
        "The files in the folder can't be deleted, and miss later changes. Delete them before this node starts again, otherwise sessions "
        + "that have ended may be valid again")]
    public static partial void FolderNotDeleted(this ILogger log, Exception cause);

    [LoggerMessage(2404, LogLevel.Information, "The folder has all sessions again")]
    public static partial void FolderRecovered(this ILogger log);

    [LoggerMessage(2405, LogLevel.Error, "The disk has not taken the last changes within {Timeout}. The node stops without them")]
    public static partial void FolderNotClosed(this ILogger log, TimeSpan timeout);
}
