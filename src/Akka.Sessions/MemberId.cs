namespace Akka.Sessions;

/// <summary>
/// Identifies a node by its address and its incarnation, a random number that it gets at each start. So a node that restarts at the same
/// address has another id.
/// </summary>
/// <param name="Address">The node's Akka address, for example <c>akka.tcp://shop@10.0.0.7:4053</c>.</param>
/// <param name="Incarnation">The uid of the node in Akka.NET's cluster.</param>
public readonly record struct MemberId(string Address, int Incarnation) : IComparable<MemberId>
{
    /// <summary>Orders ids, in the same way on every node.</summary>
    public int CompareTo(MemberId other)
    {
        var byAddress = string.CompareOrdinal(Address, other.Address);
        return byAddress != 0 ? byAddress : Incarnation.CompareTo(other.Incarnation);
    }

    /// <summary>The incarnation, being random, is all the hash that is needed, and is looked at first.</summary>
    public bool Equals(MemberId other) =>
        Incarnation == other.Incarnation && string.Equals(Address, other.Address, StringComparison.Ordinal);

    /// <inheritdoc/>
    public override int GetHashCode() => Incarnation;

    /// <inheritdoc/>
    public override string ToString() => $"{Address}#{(uint)Incarnation:x8}";
}
