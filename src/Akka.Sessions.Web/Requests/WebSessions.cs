using System.Collections.Concurrent;
using Akka.Sessions.Node;
using Akka.Sessions.Web.Cookies;
using Akka.Sessions.Web.Endpoints;
using Akka.Sessions.Web.Health;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Akka.Sessions.Web.Requests;

/// <summary>What the requests of one application share.</summary>
internal sealed class WebSessions(
    ISessionManager manager,
    IOptions<AkkaSessionsOptions> options,
    ISessionValueSerializer serializer,
    WebMeter meter,
    LoneNodes loneNodes,
    TimeProvider clock,
    ILogger<WebSessions> log,
    LogThrottle repeated,
    IDataProtectionProvider? protection = null,
    IHolderRoutes? holders = null)
{
    private readonly PathPatterns _readOnly = new(options.Value.ReadOnlyPaths);
    private readonly PathPatterns _unreplicated = new(options.Value.UnreplicatedPaths);
    private readonly ConcurrentDictionary<Type, bool> _unreadable = new();
    private bool _hasWarned;
    private bool _hasWarnedOfOrder;
    private bool _hasWarnedOfTempData;

    public ISessionManager Manager => manager;

    public AkkaSessionsOptions Options { get; } = options.Value;

    /// <summary>Tells where a session is; <see langword="null"/> with a session manager of the application's own.</summary>
    public IHolderRoutes? Holders => holders;

    public SessionCookies Cookies { get; } = new(options.Value, protection, clock);

    public ISessionValueSerializer Serializer => serializer;

    public WebMeter Meter => meter;

    public LoneNodes LoneNodes => loneNodes;

    public ILogger Log => field ??= repeated.Counting(log, Web.Log.OfEveryRequest);

    /// <summary>
    /// Whether a value that could not be read counts as absent. If no value of its type can ever be read, the application is wrong and not
    /// the session, so the error stays.
    /// </summary>
    public Func<SessionValueException, bool> IsAbsent => field ??= CountsAsAbsent;

    /// <summary>Logs quietly, since anyone can send anything. But if nodes don't share their keys, that must show once.</summary>
    public void CookieRefused(int length, FormerSession former)
    {
        meter.CookieRefused();
        if (former is FormerSession.Malformed) log.CookieRefused(length);
        else if (Interlocked.Exchange(ref _hasWarned, true)) log.CookieNotUnprotectedAgain(length);
        else log.CookieNotUnprotected();
    }

    public void EndpointUnheard(Endpoint endpoint)
    {
        if (!Interlocked.Exchange(ref _hasWarnedOfOrder, true)) log.EndpointUnheard(endpoint.DisplayName ?? "(without a name)");
    }

    public void TempDataUnchanged()
    {
        if (!Interlocked.Exchange(ref _hasWarnedOfTempData, true)) log.TempDataUnchanged();
    }

    public SessionPolicy PolicyOf(HttpContext context) => SessionPolicy.Of(context, _readOnly, _unreplicated);

    private bool CountsAsAbsent(SessionValueException unreadable)
    {
        if (!Options.IgnoreUnreadableValues || !unreadable.IsOfValue) return false;
        meter.ValueUnreadable();
        if (_unreadable.TryAdd(unreadable.ValueType, true)) log.ValueUnreadable(unreadable.Message, unreadable.ValueType);
        else log.ValueUnreadableAgain(unreadable.Message);
        return true;
    }
}
