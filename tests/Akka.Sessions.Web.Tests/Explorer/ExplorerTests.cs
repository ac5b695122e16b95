using Xunit.Abstractions;

namespace Akka.Sessions.Web.Tests.Explorer;

/// <summary>Two browsers send three requests to two nodes, in every order. <see cref="Trial"/> has the promises.</summary>
[TakesLong]
public sealed class ExplorerTests(ITestOutputHelper output)
{
    private static readonly (Start Start, Request[] Requests)[] Scenarios =
    [
        (Start.Anonymous, [Ann(Act.Write), Ann(Act.Write), Ann(Act.Read)]),
        (Start.Anonymous, [Ann(Act.SignIn), Ann(Act.SignIn), Ann(Act.Write)]),
        (Start.Anonymous, [Ann(Act.SignIn), Ann(Act.Write), Mallory(Act.Write)]),
        (Start.Anonymous, [Ann(Act.SignIn), Ann(Act.Write), Mallory(Act.SignIn)]),
        (Start.Anonymous, [Ann(Act.SignIn), Ann(Act.SignOut), Mallory(Act.Read)]),
        (Start.Anonymous, [Ann(Act.Callback), Ann(Act.Write), Mallory(Act.Read)]),
        (Start.SignedIn, [Ann(Act.Save), Ann(Act.Save), Ann(Act.Write)]),
        (Start.SignedIn, [Ann(Act.Save), Ann(Act.SignOut), Ann(Act.Write)]),
        (Start.OnOneNode, [Ann(Act.Write), Ann(Act.SignIn), Mallory(Act.Read)]),
        (Start.OnOneNode, [Ann(Act.Write), Ann(Act.SignOut), Mallory(Act.Write)]),
    ];

    // On another thread, where a request goes on as soon as its gate opens.
    [Fact]
    public Task Every_order_of_requests_keeps_the_promises() => Task.Run(() =>
    {
        using ModelShop lenient = new(MissedCommitPolicy.Log), strict = new(MissedCommitPolicy.ServiceUnavailable);
        var orders = from scenario in Scenarios
                     from shop in new[] { lenient, strict }
                     from order in Orders.Of(scenario.Start, scenario.Requests, shop.Policy)
                     select (shop, order);
        var count = 0;
        foreach (var (shop, order) in orders)
        {
            count++;
            if (Record.Exception(new Trial(shop, order).Play) is not { } fault) continue;
            Assert.Fail($"ORDER={count}: {(fault is BrokenPromiseException ? fault.Message : fault)}. {shop.Policy}, {order}");
        }

        output.WriteLine($"Tried {count} orders.");
        Assert.InRange(count, 21_600, int.MaxValue);
    });

    private static Request Ann(Act act) => new(Trial.Ann, act);

    private static Request Mallory(Act act) => new(Trial.Mallory, act);
}
