using Microsoft.AspNetCore.Builder;

namespace Akka.Sessions.Web;

/// <summary>
/// Sets the commit level of an endpoint, in place of <see cref="SessionsOptions.CommitLevel"/>. The request may still set another one (<see
/// cref="IReplicatedSessionFeature.CommitLevel"/>). The attribute nearest to the endpoint counts.
/// </summary>
/// <remarks>Tomcat's <c>channelSendOptions</c> apply to a whole cluster.</remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SessionCommitLevelAttribute : Attribute
{
    /// <summary>Sets the level.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such level.</exception>
    public SessionCommitLevelAttribute(CommitLevel level)
    {
        if (!Enum.IsDefined(level)) throw new ArgumentOutOfRangeException(nameof(level), level, "There is no such commit level.");
        Level = level;
    }

    /// <summary>How many nodes must have a commit before the response is sent.</summary>
    public CommitLevel Level { get; }
}

/// <summary>Sets how many nodes must have the changes of endpoints.</summary>
public static class SessionCommitLevelEndpointConventionBuilderExtensions
{
    /// <summary>Adds <see cref="SessionCommitLevelAttribute"/> to these endpoints.</summary>
    /// <exception cref="ArgumentOutOfRangeException"><paramref name="level"/> does not exist.</exception>
    public static TBuilder WithSessionCommitLevel<TBuilder>(this TBuilder builder, CommitLevel level)
        where TBuilder : IEndpointConventionBuilder
        => builder.WithMetadata(new SessionCommitLevelAttribute(level));
}
