namespace Akka.Sessions.Web.Requests;

/// <summary>The commits of one request: the result of the last one, and the first miss, which the policy has to handle.</summary>
internal sealed class RequestCommits(WebSessions sessions, MissedCommitPolicy policy)
{
    private bool _hasThrownOfStop;

    /// <summary>The receipt of the latest commit, which covers the earlier ones.</summary>
    public CommitReceipt? LastReceipt { get; private set; }

    public MissedCommitException? Missed { get; private set; }

    public static CommitReceipt Nothing(CommitLevel? level) => new(level ?? CommitLevel.None, IsSatisfied: true, [], [], Token: null);

    /// <summary>Commits for a caller who sees the receipt.</summary>
    public async ValueTask<CommitReceipt> CommitAsync(IReplicatedSession session, CommitLevel? level, CancellationToken cancellationToken)
        => Note(session.Id, await session.CommitAsync(level, cancellationToken));

    /// <summary>
    /// Commits for a caller who does not see the receipt. Returns why the session accepts no more; <see langword="null"/> if it does.
    /// </summary>
    /// <exception cref="SessionsStoppedException">Even with the policy <see cref="MissedCommitPolicy.Log"/>, the response must not look
    /// like a success if nobody keeps the changes. It is thrown only once, since the error page that follows belongs to the same
    /// request.</exception>
    public async ValueTask<Exception?> TryCommitAsync(IReplicatedSession session, CommitLevel? level, CancellationToken cancellationToken)
    {
        try
        {
            Judge(session.Id, await session.CommitAsync(level, cancellationToken));
            return null;
        }
        catch (SessionEndedException ended)
        {
            sessions.Log.ChangesDropped(session.Id.ToString(), ended.Reason);
            return Miss(ended);
        }
        catch (SessionsStoppedException stopped)
        {
            sessions.Log.NodeStopped(session.Id.ToString());
            Miss(stopped);
            if (policy is not MissedCommitPolicy.Log || _hasThrownOfStop) return null;
            _hasThrownOfStop = true;
            throw;
        }
        catch (SessionUnansweredException unanswered) when (policy is not MissedCommitPolicy.Log)
        {
            sessions.Log.NotWritten(session.Id.ToString(), unanswered.Message);
            return Miss(unanswered);
        }
        catch (SessionLimitException over)
        {
            GiveUpAll(session, over);
            return null;
        }
        catch (TooManySessionsException full)
        {
            // The node itself logs that its memory is full, and only once: such requests come in thousands.
            if (!full.IsForMemory) sessions.Log.SessionRefused(full.Message);
            return Miss(full);
        }
    }

    /// <summary>Notes a receipt. If the commit missed its level, the policy decides.</summary>
    public CommitReceipt Judge(SessionId id, CommitReceipt receipt)
    {
        if (!Note(id, receipt).IsSatisfied)
            Missed ??= new(
                $"The session did not reach commit level {receipt.Level}: {receipt.Missing.Count} nodes do not have it yet.",
                receipt,
                null);
        return receipt;
    }

    /// <summary>Gives up the changes of a session that may not be stored.</summary>
    public void Drop(IReplicatedSession session, SessionEndReason reason)
    {
        sessions.Log.ChangesDropped(session.Id.ToString(), reason);
        Miss(new SessionEndedException(reason));
    }

    /// <summary>Gives up values that were changed in place and cannot be stored. The rest of the session is committed.</summary>
    public void GiveUp(IReplicatedSession session, Exception reason)
    {
        sessions.Log.ValueGivenUp(session.Id.ToString(), reason.Message);
        Miss(reason);
    }

    /// <summary>Logs changes that would have made the session too big, and were dropped.</summary>
    public void GiveUpAll(IReplicatedSession session, SessionLimitException over)
    {
        sessions.Log.ChangesOverLimit(session.Id.ToString(), over.Message);
        Miss(over);
    }

    /// <summary>Notes that the session which the request names was neither ended nor given another id, since it was not found.</summary>
    public CommitReceipt Unreached(FormerSession former, CommitReceipt receipt)
    {
        sessions.Meter.CommitMissed();
        sessions.Log.SessionUnreached(former);
        receipt = receipt with { IsSatisfied = false };
        Missed ??= new($"The request's session was not found ({former}), so it was neither ended nor given another id.", receipt, null);
        return receipt;
    }

    private CommitReceipt Note(SessionId id, CommitReceipt receipt)
    {
        if (receipt.Token is not null) LastReceipt = receipt;
        if (receipt.IsSatisfied) return receipt;
        sessions.Meter.CommitMissed();
        sessions.Log.CommitMissed(
            id.ToString(), receipt.Level, receipt.Applied.Count, receipt.Missing.Count, string.Join(", ", receipt.Missing));
        return receipt;
    }

    public Exception Miss(Exception reason)
    {
        sessions.Meter.CommitMissed();
        Missed ??= new($"The session could not be committed. {reason.Message}", receipt: null, reason);
        return reason;
    }
}
