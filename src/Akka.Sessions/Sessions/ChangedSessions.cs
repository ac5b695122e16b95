using System.Collections.Concurrent;

namespace Akka.Sessions.Sessions;

/// <summary>The sessions whose state is not in the backup cache or the folder yet. Any thread marks them, and one takes them.</summary>
internal sealed class ChangedSessions
{
    private readonly ConcurrentDictionary<SessionHandle, bool> _marked = new();

    /// <summary>
    /// The cache can be written at present. Then a session that another member sends whole need not be marked: that member writes it.
    /// </summary>
    public bool AreWritten { get; set; }

    /// <summary>To be called when readers can see the change, since the state is read when the session is taken.</summary>
    public void Mark(SessionHandle session) => _marked.TryAdd(session, true);

    public IEnumerable<SessionHandle> Take()
    {
        foreach (var (session, _) in _marked)
        {
            if (_marked.TryRemove(session, out _)) yield return session;
        }
    }
}
