using Akka.Sessions.Web.Binding;
using Akka.Sessions.Web.Cookies;
using Akka.Sessions.Web.Endpoints;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Akka.Sessions.Web.Requests;

/// <summary>
/// The session of one request, as the application sees it. It is created when the application first writes to it, always with a new id: an
/// unknown id in the cookie is never used.
/// </summary>
internal sealed class RequestSession : ISessionFeature, IReplicatedSessionFeature
{
    private readonly HttpContext _context;
    private readonly WebSessions _sessions;
    private readonly RequestCommits _commits;
    private readonly SessionInUse _current = new(isRunning: false);
    private RequestEndpoint _endpoint;

    // The header was sent, or the request is over. The server may use its context for another request.
    private bool _isClosed;

    public RequestSession(HttpContext context, WebSessions sessions)
    {
        (_context, _sessions) = (context, sessions);
        _endpoint = new(context, sessions);
        Carried = sessions.Cookies.Read(context);
        Binding = Carried.Unsought;
        _commits = new(sessions, OnMissedCommit);
        Values = new(this, sessions);
        Session = Values.Whole;
        CommitLevel = _endpoint.Policy.Level;
        if (Carried.RefusedLength is { } length) sessions.CookieRefused(length, Former);
    }

    public ISession Session
    {
        get
        {
            CheckEndpoint();
            return field;
        }

        set;
    }

    /// <summary>The session that was found or made; <see langword="null"/> while it is empty and nobody has written to it.</summary>
    public IReplicatedSession? Current
    {
        get => _current.Session;
        private set
        {
            if (Current is not null && Current != value) Values.ForgetAll();
            _current.Session = value;
        }
    }

    /// <summary>The objects that the application has obtained or set.</summary>
    public ValuesOfRequest Values { get; }

    public CookiesOfRequest Carried { get; }

    public SessionBinding Binding { get; set; }

    /// <summary>Who signs in with this request.</summary>
    public SignedInPerson? Person { get; set; }

    /// <summary>The session that the cookie <c>.next</c> names.</summary>
    public IReplicatedSession? Next { get; set; }

    public FormerSession Former => Binding.IdState is IdState.Kept ? Binding.Chosen.Former : FormerSession.Found;

    public CommitLevel? CommitLevel { get; set; }

    public bool IsReadOnly => _endpoint.Policy.IsReadOnly;

    public SessionId? Id => Current is { } session && (!session.IsNew || session.HasChanges) ? session.Id : null;

    public bool IsNew => Current is null or { IsNew: true };

    public DateTimeOffset Created => CurrentOrNew().Created;

    public DateTimeOffset LastAccessed => CurrentOrNew().LastAccessed;

    public TimeSpan IdleTimeout
    {
        get => CurrentOrNew().IdleTimeout;
        set => ForWriting().IdleTimeout = value;
    }

    public TimeSpan AbsoluteTimeout
    {
        get => CurrentOrNew().AbsoluteTimeout;
        set => ForWriting().AbsoluteTimeout = value;
    }

    public string? Principal
    {
        get => Current?.Principal;
        set => ForWriting().Principal = value;
    }

    /// <summary>Whether the request must be served alone. Without a cookie there is no other request to wait for.</summary>
    public bool NeedsLease => _endpoint.Policy.IsExclusive && Binding.Chosen.Id is not null;

    /// <summary>The first missed commit of this request that its application has not been told about.</summary>
    public MissedCommitException? Missed => _commits.Missed;

    /// <summary>What a missed commit does to the answer. Exclusive changes and those without a cookie must not be lost.</summary>
    public MissedCommitPolicy OnMissedCommit =>
        _sessions.Options.OnMissedCommit is MissedCommitPolicy.Log && (_endpoint.Policy.IsExclusive || !Binding.MayBegin)
            ? MissedCommitPolicy.ServiceUnavailable
            : _sessions.Options.OnMissedCommit;

    /// <summary>The latest commit, which covers the earlier ones.</summary>
    public CommitReceipt? LastCommit => _commits.LastReceipt;

    public SessionSearch Search => new(this, _sessions);

    public IdChange IdChange => new(this, _commits, _sessions);

    public void Miss(Exception reason) => _commits.Miss(reason);

    public ISession Scope(string name) => Values.Scope(name);

    /// <summary>Reads the endpoint's attributes, if a sign-in has used the session before the request reached the middleware.</summary>
    public RequestSession Enter()
    {
        _endpoint = new(_context, _sessions);
        CommitLevel = _endpoint.Policy.Level;
        return this;
    }

    /// <summary>Takes another session, or an empty one, in place of the current one.</summary>
    public void UseInstead(IReplicatedSession? session) =>
        Current = IsReadOnly && session is not null ? new ReadOnlySession(session, _sessions.TempDataUnchanged) : session;

    /// <summary>Goes on with an empty session, since the current one takes no more commits.</summary>
    public void Lose(Exception reason)
    {
        Current = null;
        if (reason is SessionEndedException) Binding = Binding.Lost();
    }

    /// <summary>For callers that read; a session that is never written to is never stored.</summary>
    public IReplicatedSession CurrentOrNew()
    {
        if (Current is null) UseInstead(_sessions.Manager.Create());
        return Current!;
    }

    public IReplicatedSession ForWriting()
    {
        if (IsNew) ThrowIfStarted("A session cannot be established: the response has started, so its cookie can no longer be sent.");
        return CurrentOrNew();
    }

    public void BeginUse() => _current.Begin();

    public void EndUse() => _current.End();

    /// <summary>Called where the endpoint begins to use the session. Throws if it relies on being served alone, and is not.</summary>
    public void CheckEndpoint()
    {
        if (_isClosed) return;
        if (_endpoint.IsOutdated) UpdatePolicy();
        _endpoint.ThrowIfNotAlone();
    }

    public void LogLateEndpoint() => _endpoint.LogIfLate();

    /// <summary>Follows what an error page, which runs for the same request, says about the session.</summary>
    public void UpdatePolicy()
    {
        var former = _endpoint.Policy;
        _endpoint.Update();
        if (CommitLevel == former.Level) CommitLevel = _endpoint.Policy.Level;
        if (Current is not { } session || IsReadOnly == former.IsReadOnly) return;
        if (IsReadOnly)
        {
            // What was changed before the error page is still committed.
            WriteValues();
            Current = new ReadOnlySession(session, _sessions.TempDataUnchanged, hasChanges: session.HasChanges);
        }
        else
        {
            Current = ReadOnlySession.Unguarded(session);
        }
    }

    /// <summary>Writes the objects that were changed in place. What cannot be stored is logged and given up.</summary>
    public void WriteValues()
    {
        if (Current is { } session && Values.WriteOrGiveUp() is { } refused) _commits.GiveUp(session, refused);
    }

    /// <summary>
    /// Commits what has changed since the last commit. A miss is kept in <see cref="Missed"/>; what can never be committed is dropped.
    /// </summary>
    /// <exception cref="SessionsStoppedException">
    /// By policy <see cref="MissedCommitPolicy.Log"/>, once: this node has left the cluster.
    /// </exception>
    public async ValueTask CommitChangesAsync(CancellationToken cancellationToken = default)
    {
        WriteValues();
        if (Current is not { HasChanges: true } session) return;
        // Middleware may set the same value at each request, and its token would keep every response out of caches. With other methods
        // an equal value is the user's choice, and must win over an earlier concurrent write.
        if (!_isClosed && _context.Request.Method is "GET" or "HEAD") session.DropUnchanged();
        if (!session.HasChanges || !MayBeKept(session)) return;
        if (!_endpoint.Policy.IsReplicated && session.TryDefer()) return;
        if (await _commits.TryCommitAsync(session, LevelOf(CommitLevel), cancellationToken) is { } over) Lose(over);
    }

    /// <summary>
    /// Commits when a failure can only be logged. A session that is still new is not kept, since no browser has its cookie.
    /// </summary>
    public async ValueTask CommitOrLogAsync()
    {
        if (IsNew) return;
        try
        {
            await CommitChangesAsync();
        }
        catch (Exception exception)
        {
            _sessions.Log.LateCommitFailed(Values.Whole.Id, exception);
        }
    }

    /// <summary>Commits for <see cref="ISession.CommitAsync"/>, whose caller is told what cannot be stored.</summary>
    public async Task CommitOrThrowAsync(CancellationToken cancellationToken)
    {
        Values.WriteChanged();
        await CommitChangesAsync(cancellationToken);
        if (OnMissedCommit is not MissedCommitPolicy.Log && Missed is { } missed) throw missed;
    }

    public async ValueTask<CommitReceipt> CommitAsync(CommitLevel? level = null, CancellationToken cancellationToken = default)
    {
        level = LevelOf(level ?? CommitLevel);
        if (Current is not { } session) return RequestCommits.Nothing(level);
        try
        {
            if (!MayBeKept(session)) return RequestCommits.Nothing(level) with { IsSatisfied = false };
            Values.WriteChanged();
            return await _commits.CommitAsync(session, level, cancellationToken);
        }
        catch (Exception over) when (over is SessionEndedException or TooManySessionsException)
        {
            Lose(over);
            throw;
        }
    }

    public ValueTask<CommitReceipt> RotateIdAsync(CancellationToken cancellationToken = default) =>
        IdChange.RotateAsync(cancellationToken);

    public ValueTask<CommitReceipt> InvalidateAsync(CancellationToken cancellationToken = default) =>
        IdChange.InvalidateAsync(cancellationToken);

    /// <summary>Returns the level of a commit for a caller who asks for <paramref name="asked"/>.</summary>
    public CommitLevel? LevelOf(CommitLevel? asked)
    {
        if (!_endpoint.Policy.IsExclusive) return asked;
        // The next exclusive request waits for this commit, and finds it with any majority that is left.
        return (asked ?? _sessions.Options.CommitLevel) is Akka.Sessions.CommitLevel.All
            ? Akka.Sessions.CommitLevel.All
            : Akka.Sessions.CommitLevel.Majority;
    }

    public void ThrowIfStarted(string message)
    {
        if (_isClosed || _context.Response.HasStarted) throw new InvalidOperationException(message);
    }

    public void Close() => _isClosed = true;

    // A new session is kept only if the browser gets its cookie. One that begins beside another notes whose it is.
    private bool MayBeKept(IReplicatedSession session)
    {
        if (!session.IsNew) return true;
        if (_isClosed || !_sessions.Cookies.MayBeSent(_context)) return false;
        if (!Binding.MayBegin)
        {
            Lose(_commits.Miss(new SessionUnansweredException()));
            return false;
        }

        if (!session.HasChanges || !Binding.KeepsCookie || (Binding.SignIn is not SignInState.None && Person is null)) return true;
        if (Binding.Cookie is { State: CookieState.Unanswered, Id: { } former }) StandIn.Note(session, former);
        if (Person is not null) SignedInPerson.Note(session, Person);
        return true;
    }
}
