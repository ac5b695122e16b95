using System.Buffers.Binary;

namespace Akka.Sessions.Model;

/// <summary>
/// One attribute: the stamp of its last write, and then its bytes, or that it was removed. They are part of an array that never changes.
/// </summary>
internal readonly struct AttributeCell : IEquatable<AttributeCell>
{
    /// <summary>The bytes that a cell has beside its value.</summary>
    public const int HeaderBytes = ValueAt;

    // CELL := time:u64 writer:i32 removed:u8 value*
    private const int WriterAt = sizeof(ulong);
    private const int RemovedAt = WriterAt + sizeof(int);
    private const int ValueAt = RemovedAt + 1;

    public AttributeCell(ReadOnlyMemory<byte> bytes) => Bytes = bytes;

    /// <summary>The stamp and the value, for whoever stores them.</summary>
    public ReadOnlyMemory<byte> Bytes { get; }

    public Stamp Stamp
    {
        get
        {
            var bytes = Bytes.Span;
            return new(BinaryPrimitives.ReadUInt64LittleEndian(bytes), BinaryPrimitives.ReadInt32LittleEndian(bytes[WriterAt..]));
        }
    }

    public bool IsRemoved => Bytes.Span[RemovedAt] != 0;

    /// <summary>The value; empty for a removed attribute. Shared by all readers: never write into it.</summary>
    public ReadOnlyMemory<byte> Value => Bytes[ValueAt..];

    public int Length => Bytes.Length - ValueAt;

    public static AttributeCell Written(ReadOnlySpan<byte> value, Stamp stamp) =>
        WrittenInto(new byte[ValueAt + value.Length], value, stamp);

    /// <summary>Returns a cell at the beginning of a buffer. It is valid only while the buffer is not used again.</summary>
    public static AttributeCell WrittenInto(Memory<byte> buffer, ReadOnlySpan<byte> value, Stamp stamp)
    {
        var bytes = buffer.Span;
        WriteStamp(bytes, stamp);
        bytes[RemovedAt] = 0;
        value.CopyTo(bytes[ValueAt..]);
        return new(buffer[..(ValueAt + value.Length)]);
    }

    public static AttributeCell Removed(Stamp stamp)
    {
        var bytes = new byte[ValueAt];
        WriteStamp(bytes, stamp);
        bytes[RemovedAt] = 1;
        return new(bytes);
    }

    /// <summary>
    /// Returns the later write. Equal stamps mean the same write. Should two ever differ, the greater bytes win on every member.
    /// </summary>
    public static AttributeCell Merge(AttributeCell a, AttributeCell b)
    {
        var order = a.Stamp.CompareTo(b.Stamp);
        if (order == 0) order = a.Bytes.Span[RemovedAt..].SequenceCompareTo(b.Bytes.Span[RemovedAt..]);
        return order >= 0 ? a : b;
    }

    public bool Equals(AttributeCell other) => Bytes.Span.SequenceEqual(other.Bytes.Span);

    public override bool Equals(object? obj) => obj is AttributeCell other && Equals(other);

    public override int GetHashCode() => Stamp.GetHashCode();

    /// <summary>Without the value, since attribute values are private.</summary>
    public override string ToString() => IsRemoved ? $"removed {Stamp}" : $"{Length} bytes {Stamp}";

    private static void WriteStamp(Span<byte> bytes, Stamp stamp)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, stamp.Time);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[WriterAt..], stamp.Writer);
    }
}
