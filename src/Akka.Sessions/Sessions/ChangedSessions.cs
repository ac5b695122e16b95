namespace Akka.Sessions.Sessions;

/// <summary>The sessions whose state is not in the backup cache or the folder yet. Any thread marks them, and one takes them.</summary>
internal sealed class ChangedSessions
{
    /// <summary>So many changes are written in a few milliseconds, which requests don't notice.</summary>
    public const int Many = 1000;

    // Not a concurrent dictionary, because emptying one visits every bucket that it has ever needed.
    private readonly Lock _lock = new();
    private Dictionary<SessionHandle, SessionState> _marked = [];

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
        bool areMany;
        lock (_lock) areMany = _marked.TryAdd(session, before) && _marked.Count == Many;
        if (areMany) ManyMarked?.Invoke();
    }

    /// <summary>For any other thread, which may see a state whose change is not marked yet.</summary>
    public void MarkWhole(SessionHandle session) => Mark(session, SessionState.Empty);

    /// <summary>Returns the marked sessions, each with its state before the first of its changes.</summary>
    public Dictionary<SessionHandle, SessionState> Take()
    {
        lock (_lock)
        {
            var taken = _marked;
            // There is room for as many again, but not so much that the entries go to the large object heap.
            _marked = new(Math.Min(taken.Count, 2 * Many));
            return taken;
        }
    }
}
