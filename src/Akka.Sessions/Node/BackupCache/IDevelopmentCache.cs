namespace Akka.Sessions.BackupCache;

/// <summary>
/// A cache on the developer's own machine. It lets a node that is alone keep its sessions while the developer restarts the application. The web
/// side has one.
/// </summary>
internal interface IDevelopmentCache : ISessionCache
{
    /// <summary>
    /// The keys that the nodes share (<see cref="ISharedKeyRing"/>), as the last process had them. Without them, users would be signed out.
    /// </summary>
    IReadOnlyCollection<string> Keys { get; set; }

    /// <summary>
    /// Reserves the cache for this process. Returns the folder in which it is, or <see langword="null"/> if this process can't have it. Then the
    /// reason is logged.
    /// </summary>
    string? Open();
}
