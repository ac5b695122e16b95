using System.Buffers.Binary;
using System.Text;

namespace Akka.Sessions.Hyperion;

/// <summary>
/// The bytes of a value. First comes what nodes with version 0.1.0 read, then the value itself, its length and a mark. Those nodes read
/// from the front and ignore the rest.
/// </summary>
internal static class StoredValue
{
    private const int TailLength = sizeof(int) + sizeof(ulong);
    private const ulong Mark = 0x31_48_50_41_52_47_A5_F3;

    // Those nodes take this for the name of a type that was not allowed, and show it in their message.
    private static readonly byte[] Refusal = RefusalOf("A newer release (update this node)");

    /// <param name="released">The value as version 0.1.0 writes it; <see langword="null"/> if its nodes have to refuse it.</param>
    /// <param name="graph">The value.</param>
    public static byte[] Join(byte[]? released, byte[] graph)
    {
        var front = released ?? Refusal;
        var joined = new byte[front.Length + graph.Length + TailLength];
        front.CopyTo(joined, 0);
        graph.CopyTo(joined, front.Length);
        BinaryPrimitives.WriteInt32LittleEndian(joined.AsSpan(front.Length + graph.Length), graph.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(joined.AsSpan(joined.Length - sizeof(ulong)), Mark);
        return joined;
    }

    /// <summary>Returns <see langword="false"/> if version 0.1.0 has written the bytes.</summary>
    public static bool TryFindGraph(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> graph)
    {
        graph = default;
        if (bytes.Length < TailLength || BinaryPrimitives.ReadUInt64LittleEndian(bytes[^sizeof(ulong)..]) != Mark) return false;
        var length = BinaryPrimitives.ReadInt32LittleEndian(bytes[^TailLength..]);
        if ((uint)length > (uint)(bytes.Length - TailLength)) return false;
        graph = bytes[^(TailLength + length)..^TailLength];
        return true;
    }

    private static byte[] RefusalOf(string words)
    {
        const byte typeByName = 255;
        var length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, words.Length);
        return [typeByName, .. length, .. Encoding.ASCII.GetBytes(words)];
    }
}
