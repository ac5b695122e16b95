using System.Collections.Concurrent;

namespace Akka.Sessions.Sessions;

/// <summary>The sessions whose state is not in the backup cache or the folder yet. Any thread marks them, and one takes them.</summary>
internal sealed class ChangedSessions
{
    /// <summary>So many changes are written in a few milliseconds, which requests don't notice.</summary>
    public const int Many = 1000;

    private readonly ConcurrentDictionary<SessionHandle, SessionState> _marked = new();
    private int _sinceTaken;

    /// <summary>Called when <see cref="Many"/> sessions were marked since they were last taken, on the thread that marks.</summary>
    public Action? ManyMarked { get; set; }

    /// <summary>
    /// The cache can be written at present. Then a session that another member sends whole need not be marked: that member writes it.
    /// </summary>
    public bool AreWritten { get; set; }

    /// <summary>Only the session's writer calls this, after publishing the change. The state is read when the session is taken.</summary>
    /// <param name="session">The session.</param>
    /// <param name="before">Its state before the change.</param>
    public void Mark(SessionHandle session, SessionState before)
    {
        if (_marked.TryAdd(session, before) && Interlocked.Increment(ref _sinceTaken) == Many) ManyMarked?.Invoke();
    }

    /// <summary>For any other thread, which may see a state whose change is not marked yet.</summary>
    public void MarkWhole(SessionHandle session) => Mark(session, SessionState.Empty);

    /// <summary>Returns the marked sessions, each with its state before the first of its changes.</summary>
    public Dictionary<SessionHandle, SessionState> Take()
    {
        var taken = new Dictionary<SessionHandle, SessionState>(Interlocked.Exchange(ref _sinceTaken, 0));
        foreach (var (session, _) in _marked)
        {
            if (_marked.TryRemove(session, out var before)) taken.TryAdd(session, before);
        }

        return taken;
    }
}
