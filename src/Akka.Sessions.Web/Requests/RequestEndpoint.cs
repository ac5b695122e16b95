using Akka.Sessions.Web.Endpoints;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.Http;

namespace Akka.Sessions.Web.Requests;

/// <summary>
/// The endpoint of a request, and what its attributes say about the session. An error page is another endpoint that runs for the same
/// request, and from then on its attributes count. If an endpoint is chosen after <c>UseAkkaSessions()</c>, its attributes come too late
/// and are ignored, which is a mistake of the application.
/// </summary>
internal sealed class RequestEndpoint(HttpContext context, WebSessions sessions)
{
    private Endpoint? _endpoint = context.GetEndpoint();

    public SessionPolicy Policy { get; private set; } = sessions.PolicyOf(context);

    /// <summary>Whether an error page runs, and its policy has not been read yet.</summary>
    public bool IsOutdated => context.GetEndpoint() != _endpoint && (_endpoint is not null || IsErrorPage);

    private bool IsErrorPage =>
        context.Features.Get<IExceptionHandlerFeature>() is not null || context.Features.Get<IStatusCodeReExecuteFeature>() is not null;

    public void Update()
    {
        _endpoint = context.GetEndpoint();
        // A request that has waited for its turn keeps it to the end. An error page does not start to wait.
        var isExclusive = Policy.IsExclusive;
        var policy = sessions.PolicyOf(context);
        Policy = policy with { IsExclusive = isExclusive, IsReplicated = isExclusive || policy.IsReplicated };
    }

    /// <summary>Called where the endpoint begins to use the session.</summary>
    /// <exception cref="InvalidOperationException">The endpoint relies on being served alone, but was chosen too late for that.</exception>
    public void ThrowIfNotAlone()
    {
        if (FindLate() is not { } late || !IsExclusive(late)) return;
        throw new InvalidOperationException(
            $"The endpoint {late.DisplayName} is marked ExclusiveSession, but was chosen after app.UseAkkaSessions(), "
            + "so other requests of its session run at the same time. Call app.UseRouting() before app.UseAkkaSessions().");
    }

    /// <summary>Called when the endpoint has run, since it may not have used the session.</summary>
    public void LogIfLate() => FindLate();

    // Finds and logs, once, an endpoint that says something about its session and was chosen too late.
    private Endpoint? FindLate()
    {
        if (_endpoint is not null || context.GetEndpoint() is not { } endpoint) return null;
        _endpoint = endpoint;
        var metadata = endpoint.Metadata;
        var isHeeded = !IsExclusive(endpoint)
            && metadata.GetMetadata<ReadOnlySessionAttribute>() is null
            && metadata.GetMetadata<UnreplicatedSessionAttribute>() is null
            && metadata.GetMetadata<SessionCommitLevelAttribute>() is null
            && metadata.GetMetadata<WithoutSessionAttribute>() is null;
        if (isHeeded) return null;
        sessions.EndpointUnheard(endpoint);
        return endpoint;
    }

    private static bool IsExclusive(Endpoint endpoint) => endpoint.Metadata.GetMetadata<ExclusiveSessionAttribute>() is not null;
}
