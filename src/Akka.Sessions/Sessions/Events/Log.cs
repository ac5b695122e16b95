using Microsoft.Extensions.Logging;

namespace Akka.Sessions.Events;

/// <summary>Log events about the handlers of events.</summary>
internal static partial class Log
{
    [LoggerMessage(3010, LogLevel.Error, "A handler of {Event} failed for session {Session}. The session and the other handlers go on")]
    public static partial void HandlerFailed(this ILogger log, string @event, SessionId session, Exception cause);

    [LoggerMessage(3011, LogLevel.Warning,
        "More than {Most} events wait for their handlers (akka.sessions.event-queue): {Dropped} were dropped since the start")]
    public static partial void EventsDropped(this ILogger log, int most, long dropped);

    [LoggerMessage(3014, LogLevel.Error,
        "A handler of {Event} for session {Session} has not returned within {Timeout}. The others go on without it, "
        + "and it gets no more events until it returns. Whatever it waits for needs a timeout")]
    public static partial void HandlerLate(this ILogger log, string @event, SessionId session, TimeSpan timeout);
}
