using Microsoft.AspNetCore.Http;

namespace Akka.Sessions.Web.Endpoints;

/// <summary>What a request may do with its session, according to its endpoint and its path.</summary>
/// <param name="IsReadOnly">The request changes nothing.</param>
/// <param name="IsReplicated">Its changes are sent to the other members.</param>
/// <param name="Level">The level of its commits; <see langword="null"/> for that of the application.</param>
/// <param name="IsExclusive">No other exclusive request is served with the session meanwhile.</param>
internal readonly record struct SessionPolicy(bool IsReadOnly, bool IsReplicated, CommitLevel? Level, bool IsExclusive)
{
    public static bool IsAttribute(object metadata) => metadata is ExclusiveSessionAttribute or ReadOnlySessionAttribute
        or UnreplicatedSessionAttribute or SessionCommitLevelAttribute or WithoutSessionAttribute;

    public static SessionPolicy Of(HttpContext context, PathPatterns readOnly, PathPatterns unreplicated)
    {
        var path = context.Request.Path.Value;
        var metadata = context.GetEndpoint()?.Metadata;
        var isExclusive = metadata?.GetMetadata<ExclusiveSessionAttribute>() is not null;
        return new(
            metadata?.GetMetadata<ReadOnlySessionAttribute>() is not null || readOnly.Match(path),
            // The next exclusive request may be on another node.
            isExclusive || (metadata?.GetMetadata<UnreplicatedSessionAttribute>() is null && !unreplicated.Match(path)),
            metadata?.GetMetadata<SessionCommitLevelAttribute>()?.Level,
            isExclusive);
    }
}
