using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Akka.Sessions.Folders;

/// <summary>
/// Keeps records in the encrypted files of a folder. The files form a chain: each names its predecessor, and says whether it has a
/// successor. So a file that is missing, exchanged or out of date counts as damage. <c>docs/folder-format.md</c> describes the bytes.
/// </summary>
internal sealed class FolderFiles : IRecordLog, IDisposable
{
    private readonly LockedFolder _folder;
    private readonly FolderSecrets _secrets;
    private RecordWriter? _present;
    private bool _isKnown;

    // The last file of an earlier process, if the folder is sound. It gets no more frames, because a torn end has used their nonces.
    private (FileHeader Header, FileKeys Keys)? _found;

    private FolderFiles(LockedFolder folder, FolderSecrets secrets) => (_folder, _secrets) = (folder, secrets);

    /// <summary>The full path of the folder.</summary>
    public string Path => _folder.FullName;

    public long Length => _present?.Length ?? 0;

    private RecordWriter Present => _present ?? throw new InvalidOperationException($"Call {nameof(BeginFile)} first.");

    /// <summary>
    /// Creates and locks the folder, and proves that it can be written. A full disk is no obstacle until the first write.
    /// </summary>
    /// <param name="path">The folder.</param>
    /// <param name="secrets">At least one. Each of them opens a file, and new files use the first.</param>
    /// <exception cref="SessionSettingsException">The folder is in use, can't be written, or is a file.</exception>
    public static FolderFiles Open(string path, IReadOnlyList<string> secrets)
    {
        ArgumentOutOfRangeException.ThrowIfZero(secrets.Count, nameof(secrets));
        return Open(path, new FolderSecrets(secrets));
    }

    /// <inheritdoc cref="Open(string, IReadOnlyList{string})"/>
    public static FolderFiles Open(string path, FolderSecrets secrets)
    {
        var folder = new LockedFolder(path);
        folder.Open();
        return new(folder, secrets);
    }

    public FolderDamage? Read(Action<RecordKind, ReadOnlyMemory<byte>> take)
    {
        var files = new List<RecordReader>();
        try
        {
            // All headers come first, so that no record is passed on before a refusal.
            foreach (var number in Numbers()) files.Add(new(Path, _folder.PathOf(number), _secrets));
            var (damage, end) = (FindBrokenLink(files), 0L);
            // Files before the last first one are only there because a crash has interrupted their deletion.
            var first = damage is null ? Math.Max(0, files.FindLastIndex(file => file.Header.IsFirst)) : 0;
            foreach (var (index, file) in files.Index().Skip(first))
            {
                if (index > first && file.Header.PreviousLength != end)
                    damage ??= new(files[index - 1].Path, end, "it doesn't end where the next file continues");
                end = file.Read(take);
                damage ??= file.Damage;
            }

            if (!_isKnown && damage is null && files is [.., var last]) _found = (last.Header with { Flushed = end }, last.Keys);
            _isKnown = true;
            return damage;
        }
        finally
        {
            files.ForEach(file => file.Dispose());
        }
    }

    public void BeginFile()
    {
        if (!_isKnown) Read((_, _) => { });
        using var previous = TakeLastFile();
        previous?.Flush();
        var numbers = _folder.Numbers();
        var id = BinaryPrimitives.ReadUInt128LittleEndian(RandomNumberGenerator.GetBytes(16));
        var header = new FileHeader(id, numbers.LastOrDefault() + 1, previous?.Header.Id ?? 0, previous?.Length ?? 0)
        {
            IsFirst = numbers.Length == 0,
        };
        var keys = _secrets.KeysOf(id).First();
        _folder.Create(header.Number, header.Write(keys));
        previous?.Commit(previous.Header with { HasNext = true });
        _present = new(_folder.PathOf(header.Number), header, keys);
    }

    public void Append(RecordKind kind, ReadOnlySpan<byte> content) => Present.Append(kind, content);

    public void Flush() => _present?.Flush();

    public void DeleteEarlierFiles()
    {
        Present.Flush();
        Present.Commit(Present.Header with { IsFirst = true });
        _folder.DeleteBefore(Present.Header.Number);
    }

    public void DeleteAllFiles()
    {
        Forget();
        _folder.DeleteBefore(long.MaxValue);
    }

    public void SetAside()
    {
        Forget();
        _folder.SetAside();
    }

    /// <summary>Closes the present file, and unlocks the folder. Records that were not flushed may be lost.</summary>
    public void Dispose()
    {
        try
        {
            if (_present is { HasFailed: false }) _present.Commit(_present.Header);
        }
        catch (IOException)
        {
            // The disk has all flushed records. An older header only promises fewer of them.
        }
        finally
        {
            Forget();
            _folder.Dispose();
        }
    }

    private long[] Numbers()
    {
        try
        {
            return _folder.Numbers();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw FolderRefusals.Unreadable(Path, e);
        }
    }

    private FolderDamage? FindBrokenLink(List<RecordReader> files)
    {
        foreach (var (index, file) in files.Index())
        {
            if (file.Damage is not null) return file.Damage;
            if (file.Path != _folder.PathOf(file.Header.Number)) return new(file.Path, 0, "it was renamed");
            if (index > 0 && file.Header.PreviousId != files[index - 1].Header.Id)
                return new(file.Path, 0, "the file that it continues is missing, or one of the files is from another folder");
        }

        if (files is [.., { Header.HasNext: true } last]) return new(last.Path, last.Header.Flushed, "the next file is missing");
        return files.Count == 0 || files.Exists(file => file.Header.IsFirst) ? null : new(files[0].Path, 0, "an earlier file is missing");
    }

    // Returns the file that the next one continues. After a failure or damage there is none, because records are missing between the two.
    private RecordWriter? TakeLastFile()
    {
        if (_present is { HasFailed: true }) Forget();
        var (present, found) = (_present, _found);
        (_present, _found) = (null, null);
        return found is var (header, keys) ? new(_folder.PathOf(header.Number), header, keys) : present;
    }

    private void Forget()
    {
        _present?.Dispose();
        (_present, _found, _isKnown) = (null, null, true);
    }
}
