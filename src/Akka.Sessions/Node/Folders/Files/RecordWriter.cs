using Microsoft.Win32.SafeHandles;

namespace Akka.Sessions.Folders;

/// <summary>Appends records to a file that has its header already, and keeps that header up to date.</summary>
/// <param name="path">The file.</param>
/// <param name="header">Its header. The frames end at <see cref="FileHeader.Flushed"/>.</param>
/// <param name="keys">Its keys.</param>
internal sealed class RecordWriter(string path, FileHeader header, FileKeys keys) : IDisposable
{
    private readonly SafeFileHandle _file = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.Read | FileShare.Delete);
    private readonly FrameCipher _cipher = new(keys);
    private readonly byte[] _content = new byte[FrameCipher.MostContent];
    private readonly byte[] _frame = new byte[FrameCipher.MostContent + FrameCipher.Overhead];
    private long _position = header.Flushed;
    private int _filled;

    public FileHeader Header { get; private set; } = header;

    public long Length => _position + (_filled > 0 ? _filled + FrameCipher.Overhead : 0);

    /// <summary>A failed write is never repeated, because it would use a nonce again, and nobody knows what the disk has kept.</summary>
    public bool HasFailed { get; private set; }

    public void Append(RecordKind kind, ReadOnlySpan<byte> content)
    {
        ThrowIfFailed();
        for (var begins = true; begins || !content.IsEmpty; begins = false)
        {
            if (_content.Length - _filled <= PartPrefix.Bytes) WriteFrame();
            var length = Math.Min(content.Length, _content.Length - _filled - PartPrefix.Bytes);
            new PartPrefix(kind, begins, Ends: length == content.Length, length).Write(_content.AsSpan(_filled));
            content[..length].CopyTo(_content.AsSpan(_filled + PartPrefix.Bytes));
            _filled += PartPrefix.Bytes + length;
            content = content[length..];
        }
    }

    /// <summary>
    /// The header follows the frames, so it never promises too much. It reaches the disk with the next flush at the latest.
    /// </summary>
    public void Flush()
    {
        ThrowIfFailed();
        if (_filled > 0) WriteFrame();
        Sync();
        Write(Header with { Flushed = _position });
    }

    /// <summary>Replaces the header, and returns when the disk has it.</summary>
    public void Commit(FileHeader changed)
    {
        Write(changed);
        Sync();
    }

    public void Dispose()
    {
        _file.Dispose();
        _cipher.Dispose();
    }

    private void WriteFrame()
    {
        var frame = _frame.AsSpan(0, _filled + FrameCipher.Overhead);
        _cipher.Encrypt(_content.AsSpan(0, _filled), _position, frame);
        Write(frame, _position);
        (_position, _filled) = (_position + frame.Length, 0);
    }

    private void Write(FileHeader changed)
    {
        Write(changed.Write(keys), position: 0);
        Header = changed;
    }

    private void Write(ReadOnlySpan<byte> bytes, long position)
    {
        HasFailed = true;
        Disk.Write(_file, bytes, position);
        HasFailed = false;
    }

    private void Sync()
    {
        HasFailed = true;
        Disk.Sync(_file);
        HasFailed = false;
    }

    private void ThrowIfFailed()
    {
        if (HasFailed) throw new IOException($"An earlier write to {path} has failed.");
    }
}
