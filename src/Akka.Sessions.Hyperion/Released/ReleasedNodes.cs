using System.Collections.Concurrent;

namespace Akka.Sessions.Hyperion.Released;

/// <summary>
/// What this node knows of nodes with version 0.1.0, by the values that they have written: whether there are any, and whether their
/// types have the same fields as here.
/// </summary>
internal sealed class ReleasedNodes
{
    private readonly ConcurrentDictionary<Type, bool> _agree = new();
    private volatile bool _exist;

    public void HaveWritten() => _exist = true;

    /// <param name="type">A type of the application.</param>
    /// <param name="agrees">Whether the fields are the same. If they ever were not, those nodes may run several releases of the
    /// application.</param>
    public void HaveWritten(Type type, bool agrees) => _agree.AddOrUpdate(type, agrees, (_, before) => before && agrees);

    /// <summary>Whether those nodes are known to have the same fields in all these types.</summary>
    public bool Know(IEnumerable<Type> types) => _exist && types.All(type => _agree.GetValueOrDefault(type));
}
