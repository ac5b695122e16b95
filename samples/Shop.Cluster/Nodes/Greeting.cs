using System.Text;

namespace Shop.Cluster.Nodes;

/// <summary>
/// The first bytes of a connection between nodes. They name the address of the node that calls, as fields of protobuf: first the host,
/// then the port.
/// </summary>
internal static class Greeting
{
    public const int Length = 4096;

    private const byte PortTag = 3 << 3;

    /// <summary>TLS would hide who calls, and a split depends on that. If a gateway hangs up, the node calls again without TLS.</summary>
    public static bool IsTls(ReadOnlySpan<byte> greeting) => greeting is [22, 3, >= 1 and <= 4, ..];

    public static bool Names(ReadOnlySpan<byte> greeting, ShopNode node)
    {
        var bytes = Encoding.ASCII.GetBytes(ShopNode.Host).Append(PortTag).ToList();
        var rest = node.GatewayPort;
        for (; rest > 0x7F; rest >>= 7) bytes.Add((byte)(rest | 0x80));
        bytes.Add((byte)rest);
        return greeting.IndexOf(bytes.ToArray()) >= 0;
    }
}
