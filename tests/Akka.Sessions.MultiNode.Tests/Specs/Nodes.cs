using Akka.Remote.TestKit;

namespace Akka.Sessions.MultiNode.Tests.Specs;

/// <summary>Three nodes; those that are silent are removed.</summary>
public class ThreeNodes : MultiNodeConfig
{
    public ThreeNodes()
    {
        (First, Second, Third) = (Role("first"), Role("second"), Role("third"));
        CommonConfig = SessionsSpec.Hasty;
    }

    public RoleName First { get; }

    public RoleName Second { get; }

    public RoleName Third { get; }
}

/// <summary>The same on a network that can be cut, and nobody is removed.</summary>
public sealed class ThreeNodesOnNetwork : ThreeNodes
{
    public ThreeNodesOnNetwork() => (CommonConfig, TestTransport) = (SessionsSpec.LongTimeouts, true);
}

public sealed class FiveNodes : MultiNodeConfig
{
    public FiveNodes()
    {
        foreach (var name in new[] { "first", "second", "third", "fourth", "fifth" }) All.Add(Role(name));
        CommonConfig = SessionsSpec.Hasty;
    }

    public List<RoleName> All { get; } = [];
}
