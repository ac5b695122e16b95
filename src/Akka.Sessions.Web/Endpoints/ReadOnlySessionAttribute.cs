using Microsoft.AspNetCore.Builder;

namespace Akka.Sessions.Web;

/// <summary>
/// Marks an endpoint that reads the session and never changes it. The request counts as an access, but its session is not committed.
/// Whatever would change the session (setting, removing or clearing attributes, timeouts, another id, invalidation) throws an <see
/// cref="InvalidOperationException"/> where it is called. A change that changes nothing is allowed: setting an equal value, removing
/// what is not there, and whatever the callbacks of <c>Response.OnStarting</c> undo again. <c>TempData.Peek</c> reads, and a value that is
/// taken out of TempData stays there. <see cref="AkkaSessionsOptions.ReadOnlyPaths"/> does the same for paths.
/// </summary>
/// <remarks>Tomcat has nothing like it; System.Web has <c>SessionStateBehavior.ReadOnly</c>.</remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ReadOnlySessionAttribute : Attribute;

/// <summary>Marks endpoints that do not change the session.</summary>
public static class ReadOnlySessionEndpointConventionBuilderExtensions
{
    /// <summary>Adds <see cref="ReadOnlySessionAttribute"/> to these endpoints.</summary>
    public static TBuilder WithReadOnlySession<TBuilder>(this TBuilder builder)
        where TBuilder : IEndpointConventionBuilder
        => builder.WithMetadata(new ReadOnlySessionAttribute());
}
