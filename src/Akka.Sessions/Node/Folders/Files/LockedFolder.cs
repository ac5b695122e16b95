using System.Globalization;

namespace Akka.Sessions.Folders;

/// <summary>A folder that only this process uses, and the names of the files in it. Files with other names are left alone.</summary>
internal sealed class LockedFolder(string path) : IDisposable
{
    private const int Digits = 10;
    private const string Extension = ".sessions";
    private const string Damaged = ".damaged";

    private FileStream? _lock;

    public string FullName { get; } = Path.GetFullPath(path);

    private string Draft => Path.Combine(FullName, "draft" + Extension);

    /// <summary>Creates and locks the folder, and tries a write. On a full disk, the first change makes up for what has failed.</summary>
    /// <exception cref="SessionSettingsException">The folder can't be used.</exception>
    public void Open()
    {
        try
        {
            Lock();
            CreateDraft().Dispose();
            File.Delete(Draft);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (e is IOException full && Disk.IsFull(full)) return;
            Dispose();
            if (e is IOException locked && Disk.IsLocked(locked)) throw FolderRefusals.InUse(FullName, e);
            throw IsInFile(FullName) ? FolderRefusals.IsFile(FullName, e) : FolderRefusals.Unwritable(FullName, e);
        }
    }

    /// <summary>The numbers of the files, in ascending order.</summary>
    public long[] Numbers() => NumbersWith(Extension);

    public string PathOf(long number) => Path.Combine(FullName, number.ToString($"d{Digits}", CultureInfo.InvariantCulture) + Extension);

    /// <summary>
    /// Creates a file. It gets its name only when the disk has its header, so a file with a bad header is always damaged.
    /// </summary>
    public void Create(long number, byte[] header)
    {
        Lock();
        using (var draft = CreateDraft())
        {
            Disk.Write(draft.SafeFileHandle, header, position: 0);
            Disk.Sync(draft.SafeFileHandle);
        }

        File.Move(Draft, PathOf(number));
        Disk.SyncFolder(FullName);
    }

    /// <summary>Deletes the files with lower numbers.</summary>
    public void DeleteBefore(long number) => RemoveOldestFirst(Numbers().Where(earlier => earlier < number), File.Delete);

    public void SetAside()
    {
        if (Numbers() is not [_, ..] numbers) return;
        RemoveOldestFirst(NumbersWith(Extension + Damaged), file => File.Delete(file + Damaged));
        RemoveOldestFirst(numbers, file => File.Move(file, file + Damaged));
    }

    public void Dispose() => _lock?.Dispose();

    private static bool IsInFile(string? path) => path is not null && (File.Exists(path) || IsInFile(Path.GetDirectoryName(path)));

    // The lock file stays, because two processes could each lock their own if it were deleted.
    private void Lock()
    {
        if (_lock is not null) return;
        Disk.CreateFolder(FullName);
        _lock = Disk.OpenPrivate(Path.Combine(FullName, "lock"), FileMode.OpenOrCreate);
    }

    private FileStream CreateDraft()
    {
        File.Delete(Draft);
        return Disk.OpenPrivate(Draft, FileMode.CreateNew);
    }

    // A later file may have the end of a session that is in an earlier one. So the disk must have each step before the next one.
    private void RemoveOldestFirst(IEnumerable<long> numbers, Action<string> remove)
    {
        foreach (var number in numbers)
        {
            Lock();
            remove(PathOf(number));
            Disk.SyncFolder(FullName);
        }
    }

    private long[] NumbersWith(string extension) => !Directory.Exists(FullName) ? [] :
    [
        .. from name in Directory.EnumerateFiles(FullName).Select(file => Path.GetFileName(file))
           where name.Length == Digits + extension.Length && name.EndsWith(extension, StringComparison.Ordinal)
           where name[..Digits].All(char.IsAsciiDigit)
           let number = long.Parse(name[..Digits], CultureInfo.InvariantCulture)
           orderby number
           select number,
    ];
}
