namespace Akka.Sessions.DistributedCache;

/// <summary>
/// Removes entries that are over, and while there are too many those that were not used for the longest time. Every node that uses the
/// cache looks at those that it holds, and whoever looks first removes them for all.
/// </summary>
/// <param name="partitions">Where the entries are.</param>
/// <param name="uses">When they were used.</param>
/// <param name="onRemoved">Called with the name of each entry that was removed.</param>
internal sealed class CacheSweep(CachePartitions partitions, CacheAccessTimes uses, Action<string> onRemoved)
{
    // What an entry takes beside its name and its value.
    private const int BytesPerEntry = 128;

    // Of the bytes there may be, in percent: room for a while.
    private const int Kept = 95;

    // Nobody finds an entry that is over, so there is no hurry.
    private const int LooksBetweenScans = 30;

    private readonly CacheSizeLimit _room = new();
    private long _bound = long.MaxValue;
    private long _bytes;
    private int _looks;

    /// <summary>This node has written so much more. Returns whether it is time to look.</summary>
    public bool IsFullWith(long bytes) => Interlocked.Add(ref _bytes, bytes + BytesPerEntry) > Volatile.Read(ref _bound);

    /// <summary>Not by two threads at once.</summary>
    public void Sweep(long now)
    {
        if (partitions.Node is not { } node) return;
        var bytes = 0L;
        for (var partition = 0; partition < CacheKey.Partitions; partition++) bytes += BytesOf(partitions.At(partition));
        var (settings, room) = (node.Settings, node.Shared.Sessions.Room);
        Volatile.Write(ref _bound, _room.For(settings.DistributedCacheSize, bytes, room, settings.MaxMemory));
        // A node that was cut off has not heard what the others used meanwhile. What it removes is gone for them, too.
        _looks = partitions.HasAll ? _looks + 1 : 0;
        if (bytes > _bound || _looks >= LooksBetweenScans)
        {
            _looks = 0;
            bytes = Scan(bytes, now);
        }

        Volatile.Write(ref _bytes, bytes);
    }

    private static long BytesOf(AttributeSet partition) => partition.Bytes + ((long)partition.LiveCount * BytesPerEntry);

    private long Scan(long bytes, long now)
    {
        var (kept, gone) = (new List<Found>(), new List<Found>());
        for (var partition = 0; partition < CacheKey.Partitions; partition++)
        {
            // Skip partitions that this node doesn't fully hold.
            if (!partitions.IsHere(partition)) continue;
            var attributes = partitions.At(partition);
            for (var at = 0; at < attributes.Count; at++)
            {
                var (name, cell) = (attributes.NameAt(at), attributes.CellAt(at));
                if (cell.IsRemoved) continue;
                var found = new Found(new(partition, name), cell.Stamp, cell.Stamp.Milliseconds, name.Length + cell.Length + BytesPerEntry);
                if (CacheKey.IsMark(name))
                {
                    // It may have come when its entry was gone.
                    if (!attributes.TryGetValue(name[..^1], out _)) gone.Add(found);
                }
                else if (CacheEntry.TryRead(cell.Value, out var entry))
                {
                    found = found with { Used = uses.LastOf(attributes, found.Key, entry) };
                    (entry.IsOver(found.Used + CacheAccessTimes.Slack(entry), now) ? gone : kept).Add(found);
                }
                else
                {
                    // A later release has written it, and knows when it is over.
                    kept.Add(found);
                }
            }
        }

        bytes -= gone.Sum(entry => entry.Bytes);
        var most = bytes > _bound ? _bound / 100 * Kept : _bound;
        kept.Sort(static (a, b) => a.Used.CompareTo(b.Used));
        for (var at = 0; at < kept.Count && bytes > most; at++)
        {
            gone.Add(kept[at]);
            bytes -= kept[at].Bytes;
        }

        Remove(gone);
        uses.Clean(now);
        return bytes;
    }

    // Skips entries that were written again since the scan.
    private void Remove(List<Found> gone)
    {
        foreach (var ofPartition in gone.GroupBy(entry => entry.Key.Partition))
        {
            var attributes = partitions.At(ofPartition.Key);
            var names = new Dictionary<string, byte[]?>(StringComparer.Ordinal);
            foreach (var (key, _, _, _) in ofPartition.Where(entry => attributes.StampOf(entry.Key.Name) == entry.Stamp))
            {
                names[key.Name] = null;
                if (attributes.TryGetValue(key.MarkName, out _)) names[key.MarkName] = null;
            }

            if (names.Count > 0) _ = partitions.WriteAsync(ofPartition.Key, names, WaitFor.Nobody);
            foreach (var name in names.Keys) onRemoved(name);
        }
    }

    private readonly record struct Found(CacheKey Key, Stamp Stamp, long Used, long Bytes);
}
