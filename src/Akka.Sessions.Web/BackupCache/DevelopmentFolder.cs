using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Akka.Sessions.BackupCache;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Sessions.Web.BackupCache;

/// <summary>
/// Keeps the sessions of a node that is alone on a developer's machine, in files of that user. Each application has a folder, which only one
/// process at a time uses. A second process of the application keeps nothing, because its sessions would mix with those of the first.
/// </summary>
/// <remarks>
/// The files are encrypted with the keys that ASP.NET Core keeps in the developer's profile, whatever keys the application itself uses. A file's
/// last write time is when its session ends.
/// </remarks>
internal sealed class DevelopmentFolder(IHostEnvironment environment, TimeProvider clock, ILoggerFactory loggers)
    : IDevelopmentCache, IDisposable
{
    // Applications filter their logs by this category, so it does not follow the name of the class.
    private const string LogCategory = "Akka.Sessions.Web.Keeping.DevelopmentFolder";

    private const string Pattern = "*.session";
    private const string KeysName = "keys";

    // So that there are no more than some ten thousand files, however small they are.
    private const int LeastBytes = 8 * 1024;

    private static readonly TimeSpan Forever = TimeSpan.FromDays(3650);

    // No other process writes these files any more.
    private static readonly TimeSpan LongOver = TimeSpan.FromDays(1);

    private readonly ILogger _log = loggers.CreateLogger(LogCategory);
    private readonly Lock _lock = new();
    private readonly Dictionary<string, byte[]> _marks = new(StringComparer.Ordinal);
    private DirectoryInfo _folder = null!;
    private IDataProtector _protector = null!;
    private FileStream? _reservation;
    private long _writtenSinceLook;

    /// <summary>Where applications keep data of this user; empty if the user has no home.</summary>
    public string Home { get; init; } =
        Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify);

    /// <summary>The most that an application keeps, in bytes. If there is more, the sessions go that would end first.</summary>
    public long MostBytes { get; init; } = 100 * 1024 * 1024;

    public IReadOnlyCollection<string> Keys
    {
        get => Read(KeysName) is { } content ? JsonSerializer.Deserialize<string[]>(content)! : [];
        set
        {
            try
            {
                Write(KeysName, JsonSerializer.SerializeToUtf8Bytes(value), Forever);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                _log.NotKeptInDevelopment(e.Message);
            }
        }
    }

    public string? Open()
    {
        // Applications often have the same name, but not the same folder.
        var application = HashOf($"{environment.ContentRootPath}\n{environment.ApplicationName}");
        try
        {
            if (Home.Length == 0) throw new IOException("This user has no folder for the data of applications.");
            _folder = new(Path.Combine(Home, "Akka.Sessions", application));
            if (OperatingSystem.IsWindows()) _folder.Create();
            else Directory.CreateDirectory(_folder.FullName, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            _reservation = new(Path.Combine(_folder.FullName, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            _protector = DataProtectionProvider.Create($"Akka.Sessions/{application}").CreateProtector("Akka.Sessions.Web.DevelopmentFolder", "v1");
            RemoveOld();
            return _folder.FullName;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _log.NotKeptInDevelopment(e.Message);
            return null;
        }
    }

    public ValueTask<byte[]?> GetAsync(string key, CancellationToken cancellationToken)
    {
        lock (_lock) return new(BackupMarkers.IsMark(key) ? _marks.GetValueOrDefault(key) : Read(key));
    }

    public ValueTask SetAsync(string key, byte[] content, TimeSpan? lifetime, CancellationToken cancellationToken)
    {
        // Marks show whether a cache has lost something, several times a second. These files don't get lost by themselves.
        if (!BackupMarkers.IsMark(key)) Write(key, content, lifetime ?? Forever);
        else lock (_lock) _marks[key] = content;
        return ValueTask.CompletedTask;
    }

    public ValueTask RemoveAsync(string key, CancellationToken cancellationToken)
    {
        lock (_lock) File.Delete(PathOf(key));
        return ValueTask.CompletedTask;
    }

    public void Dispose() => _reservation?.Dispose();

    private static string HashOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16));

    private string PathOf(string key) => Path.Combine(_folder.FullName, Path.ChangeExtension(HashOf(key), Pattern[1..]));

    private byte[]? Read(string key)
    {
        lock (_lock)
        {
            var file = new FileInfo(PathOf(key));
            if (!file.Exists || file.LastWriteTimeUtc < clock.GetUtcNow().UtcDateTime) return null;
            try
            {
                return _protector.Unprotect(File.ReadAllBytes(file.FullName));
            }
            catch (CryptographicException e)
            {
                _log.NotKeptInDevelopment(e.Message);
                return null;
            }
        }
    }

    private void Write(string key, byte[] content, TimeSpan lifetime)
    {
        lock (_lock)
        {
            // The process may be killed at any moment, so the file has either the old content or the new.
            var draft = Path.Combine(_folder.FullName, "draft");
            File.WriteAllBytes(draft, _protector.Protect(content));
            File.SetLastWriteTimeUtc(draft, (clock.GetUtcNow() + lifetime).UtcDateTime);
            File.Move(draft, PathOf(key), overwrite: true);
            _writtenSinceLook += Math.Max(content.Length, LeastBytes);
            if (_writtenSinceLook > MostBytes / 4) RemoveOld();
        }
    }

    // Also expired sessions of other applications: these may never start again.
    private void RemoveOld()
    {
        _writtenSinceLook = 0;
        var (now, room) = (clock.GetUtcNow().UtcDateTime, MostBytes);
        // Without folders that another user has made here.
        var files = _folder.Parent!.EnumerateFiles(Pattern, new EnumerationOptions { RecurseSubdirectories = true, IgnoreInaccessible = true });
        foreach (var file in files.OrderByDescending(file => file.LastWriteTimeUtc))
        {
            var isOwn = file.DirectoryName == _folder.FullName;
            if (isOwn) room -= Math.Max(file.Length, LeastBytes);
            if (file.LastWriteTimeUtc < (isOwn ? now : now - LongOver) || (isOwn && room < 0)) file.Delete();
        }
    }
}
