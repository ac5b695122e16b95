using System.Collections.Concurrent;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Akka.Sessions.DistributedCache;

/// <summary>
/// <c>HybridCache</c> also keeps values in the memory of its own node, and asks this cache only once whether a tag was removed. So it is told
/// here what other nodes write and remove, of all that it has read or written on this one.
/// </summary>
/// <param name="services">The application's; <see langword="null"/> for none.</param>
/// <param name="partitions">Where the entries are.</param>
/// <param name="clock">The clock of this node.</param>
/// <param name="log">Where to log.</param>
internal sealed class HybridCacheInvalidator(IServiceProvider? services, CachePartitions partitions, TimeProvider clock, ILogger log)
{
    // For how long it keeps what is not in this cache, such as a value that is too big, unless the application says otherwise.
    private const long UsualTime = 5 * 60 * 1000;

    private const long TimeBetweenCleanings = 60 * 1000;

    // By the names that the entries have on their partitions, until the copies are over for certain.
    private readonly ConcurrentDictionary<string, Copy> _known = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<string> _again = new();
    private readonly AsyncLocal<bool> _isTelling = new();
    private HybridCache[]? _caches;
    private long _cleanedAt;

    /// <summary>The application has a <c>HybridCache</c>. Asking for one here would make it, and it needs this cache for that.</summary>
    public bool AreThere { get; } =
        services?.GetService<IServiceProviderIsService>()?.IsService(typeof(IHybridCacheSerializerFactory)) is true;

    private long Now => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Of how many entries there may be copies.</summary>
    public int Count => _known.Count;

    /// <summary>The caller is a <c>HybridCache</c> that was told of a change, and now passes it on: everybody knows it already.</summary>
    public bool IsTelling => _isTelling.Value;

    /// <summary>To be called before an entry is read or written, so that no change is missed.</summary>
    /// <param name="place">Where the entry is.</param>
    /// <param name="key">Its key.</param>
    public void Note(CacheKey place, string key)
    {
        if (!AreThere) return;
        var until = TagReads.IsTag(key) ? long.MaxValue : Now + UsualTime;
        _known[place.Name] = new(place, key, until, _known.GetValueOrDefault(place.Name).Written);
    }

    /// <summary>The entry was read or written, and copies of it live no longer than until its end.</summary>
    public void Note(CacheKey place, CacheEntry entry)
    {
        if (_known.TryGetValue(place.Name, out var copy))
            _known[place.Name] = copy with { Until = Math.Max(copy.Until, entry.End), Written = entry.Written };
    }

    /// <summary>
    /// Another node has written or removed this entry, or this one has removed it for want of room. When this returns, no copy of it is used
    /// any more.
    /// </summary>
    public void OnWritten(string name)
    {
        if (!_known.TryGetValue(name, out var copy)) return;
        var (now, isTag) = (Now, TagReads.IsTag(copy.Key));
        // The entry may never come back, so its key is not kept until that would have expired.
        _known.TryUpdate(name, copy with { Written = now, Until = isTag ? copy.Until : now + UsualTime }, copy);
        _ = TellAsync(copy.Key);
        if (!isTag) _again.Enqueue(copy.Key);
    }

    /// <summary>
    /// Other nodes may have written or removed any entry, and this one has not heard of it. There may be many copies, so the caller does not wait
    /// until they are removed.
    /// </summary>
    public void OnMissed() => _ = Task.Run(async () =>
    {
        foreach (var (name, copy) in _known)
        {
            if (!TagReads.IsTag(copy.Key)) OnWritten(name);
        }

        await FindRemovedTagsAsync().ConfigureAwait(false);
    });

    /// <summary>
    /// To be called every second. Whoever was just reading the old value has made another copy of it, so that is removed, too.
    /// </summary>
    public void Refresh()
    {
        var now = Now;
        for (var left = _again.Count; left > 0 && _again.TryDequeue(out var key); left--) _ = TellAsync(key);
        if (now - _cleanedAt < TimeBetweenCleanings) return;
        _cleanedAt = now;
        foreach (var (name, copy) in _known)
        {
            if (copy.Until <= now) _known.TryRemove(new(name, copy));
        }
    }

    // HybridCache uses nothing that was stored before it is told of a tag. So it is told only of those that were removed.
    private async Task FindRemovedTagsAsync()
    {
        foreach (var (name, tag) in _known)
        {
            if (TagReads.IsTag(tag.Key) && await IsNewAsync(tag).ConfigureAwait(false)) OnWritten(name);
        }
    }

    private async Task<bool> IsNewAsync(Copy copy)
    {
        try
        {
            var partition = await partitions.FindElsewhereAsync(copy.Place, CancellationToken.None).ConfigureAwait(false);
            return partition.TryGetValue(copy.Place.Name, out var bytes)
                && CacheEntry.TryRead(bytes, out var entry) && entry.Written > copy.Written;
        }
        catch (Exception e) when (e is TimeoutException or InvalidOperationException)
        {
            // Nobody can tell, or this node is stopping. So it may have been removed.
            return true;
        }
    }

    // It only changes its memory, and so is done when this returns.
    private async Task TellAsync(string key)
    {
        _isTelling.Value = true;
        try
        {
            _caches ??= [.. services!.GetServices<HybridCache>(), .. services!.GetKeyedServices<HybridCache>(KeyedService.AnyKey)];
            foreach (var cache in _caches)
            {
                if (TagReads.IsTag(key)) await cache.RemoveByTagAsync(key[TagReads.Prefix.Length..]).ConfigureAwait(false);
                else await cache.RemoveAsync(key).ConfigureAwait(false);
            }
        }
        catch (Exception e)
        {
            log.CopyNotRemoved(e);
        }
    }

    /// <param name="Place">Where the entry is.</param>
    /// <param name="Key">Its key.</param>
    /// <param name="Until">When copies of it are over.</param>
    /// <param name="Written">When the entry that was copied had been written; 0 if there was none.</param>
    private readonly record struct Copy(CacheKey Place, string Key, long Until, long Written);
}
