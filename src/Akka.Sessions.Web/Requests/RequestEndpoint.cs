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
    private Endpoint? _endpoint;

    public SessionPolicy Policy { get; private set; }

    /// <summary>Takes the writes of a read-only endpoint; <see langword="null"/> for other endpoints.</summary>
    public ReadOnlyGuard? Guard { get; private set; }

    /// <summary>False if the request could only read. Then it commits nothing, not even the deferred changes of earlier requests.</summary>
    public bool MayHaveWritten { get; private set; }

    /// <summary>Whether an error page runs, and its policy has not been read yet.</summary>
    public bool IsOutdated => context.GetEndpoint() != _endpoint && (_endpoint is not null || IsErrorPage);

    private bool IsErrorPage =>
        context.Features.Get<IExceptionHandlerFeature>() is not null || context.Features.Get<IStatusCodeReExecuteFeature>() is not null;

    public void Choose()
    {
        (_endpoint, Policy) = (context.GetEndpoint(), sessions.PolicyOf(context));
        Guard = Policy.IsReadOnly ? Guard ?? new(context, sessions.TempDataUnchanged) : null;
        MayHaveWritten |= !Policy.IsReadOnly;
    }

    /// <summary>A request that has waited for its turn keeps it to the end. An error page does not start to wait.</summary>
    public void ChooseErrorPage()
    {
        var isExclusive = Policy.IsExclusive;
        Choose();
        Policy = Policy with { IsExclusive = isExclusive, IsReplicated = isExclusive || Policy.IsReplicated };
    }

    public CommitLevel? LevelOf(CommitLevel? asked)
    {
        if (!Policy.IsExclusive) return asked;
        // The next exclusive request waits for this commit, and finds it with any majority that is left.
        return (asked ?? sessions.Options.CommitLevel) is CommitLevel.All ? CommitLevel.All : CommitLevel.Majority;
    }

    /// <summary>Called where the endpoint begins to use the session.</summary>
    /// <exception cref="InvalidOperationException">The endpoint relies on being served alone, but was chosen too late for that.</exception>
    public void ThrowIfNotExclusive()
    {
        if (FindLate() is not { } late || late.Metadata.GetMetadata<ExclusiveSessionAttribute>() is null) return;
        throw new InvalidOperationException(
            $"The endpoint {late.DisplayName} is marked ExclusiveSession, but was chosen after app.UseAkkaSessions(), "
            + "so other requests of its session run at the same time. Call app.UseRouting() before app.UseAkkaSessions().");
    }

    /// <summary>Finds and logs, once, an endpoint that says something about its session and was chosen too late.</summary>
    public Endpoint? FindLate()
    {
        if (_endpoint is not null || context.GetEndpoint() is not { } endpoint) return null;
        _endpoint = endpoint;
        if (!endpoint.Metadata.Any(SessionPolicy.IsAttribute)) return null;
        if (sessions.IsFirstTime(nameof(Log.EndpointAttributesIgnored)))
            sessions.Log.EndpointAttributesIgnored(endpoint.DisplayName ?? "(without a name)");
        return endpoint;
    }
}
