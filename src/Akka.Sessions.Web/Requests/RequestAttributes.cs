using Akka.Sessions.Web.Values;

namespace Akka.Sessions.Web.Requests;

/// <summary>The request's session as ASP.NET Core defines it. The middleware has looked it up already.</summary>
internal sealed class RequestAttributes(RequestSession request, WebSessions sessions)
    : SessionAttributes(sessions.Serializer, sessions.IsAbsent)
{
    public override bool MayChange => !request.IsReadOnly;

    public override bool IsAvailable => request.Former != FormerSession.Unanswered;

    /// <summary>A one-way hash of the id, because applications log it.</summary>
    public override string Id => request.CurrentOrNew().Id.ToString();

    protected override IEnumerable<string> Names => request.Current?.Names ?? [];

    public override bool TryRead(string name, out ReadOnlyMemory<byte> value)
    {
        value = default;
        return request.Current is { } session && session.TryGetValue(name, out value);
    }

    public override void Write(string name, byte[] value) => request.ForWriting().Set(name, value);

    /// <summary>Does nothing, unless a member did not answer when the request came. Then it looks for the session again.</summary>
    /// <exception cref="TimeoutException">Again, a member that may have the session did not answer.</exception>
    /// <exception cref="OperationCanceledException">The application has cancelled the call.</exception>
    public override async Task LoadAsync(CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        // A session that was only asked for its id or its times has nothing that could be lost.
        if (IsAvailable || request.Current is { IsNew: false } or { HasChanges: true }) return;
        await request.Search.RunAsync(cancellationToken);
        if (!IsAvailable)
            throw new TimeoutException("A node that may hold the session did not answer; ISession.IsAvailable is false.");
    }

    /// <summary>Commits at the request's level. If that is missed, it is logged or thrown, depending on the policy.</summary>
    /// <exception cref="MissedCommitException">The level was missed, and the policy is not <see
    /// cref="MissedCommitPolicy.Log"/>.</exception>
    public override Task CommitAsync(CancellationToken cancellationToken = default) => request.CommitOrThrowAsync(cancellationToken);

    protected override void RemoveAttribute(string name) => request.Current?.Remove(name);

    // Also clears the scopes, which are parts of the session.
    protected override void ClearAttributes()
    {
        request.Current?.Clear();
        request.Values.ForgetAll();
    }
}
