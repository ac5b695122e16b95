using System.Diagnostics;

namespace Akka.Sessions.Scenario.Steps;

internal sealed class OutliveAllNodes : IStep
{
    private const int Clients = 60;

    // The manual promises that a kill loses no older change.
    private static readonly TimeSpan UntilInFolder = TimeSpan.FromSeconds(2);

    public string Promise => "all nodes are killed at once and started again: every cart comes from their folders, and no ordered one";

    public async Task<string> PlayAsync(Stage stage)
    {
        var clients = Enumerable.Range(0, Clients).Select(_ => new ShopClient()).ToList();
        await Parallel.ForEachAsync(clients.Index(), async (client, _) =>
            await Stage.PutAsync(client.Item, NodeOf(client.Index), "eggs", 1 + client.Index));
        var ordering = new ShopClient();
        await Stage.PutAsync(ordering, stage.Nodes[0], "coffee", 1);
        var witness = ordering.Copy(stage.Nodes[0]);
        var ordered = await ordering.PostAsync(stage.Nodes[0], "/api/checkout");
        Stage.Require(ordered.IsOk, $"{stage.Nodes[0].Name} answered {ordered} to the order");

        await Task.Delay(UntilInFolder);
        foreach (var node in stage.Nodes) node.Kill();
        foreach (var node in stage.Nodes) await node.ExitAsync(CancellationToken.None);
        var since = Stopwatch.StartNew();
        stage.Cluster.StartAll();
        await stage.UntilReadyAsync(stage.Nodes);
        var took = since.Elapsed;

        await Parallel.ForEachAsync(clients.Index(), async (client, _) =>
            await Stage.RequireCartAsync(client.Item, NodeOf(client.Index + 1), new CartItem("eggs", 1 + client.Index)));
        await Stage.RequireCartAsync(witness, stage.Nodes[1]);
        return $"{Clients} carts whole on {stage.Nodes.Count} nodes that began anew, ready after {took.TotalSeconds:0.0} s";

        ShopNode NodeOf(int client) => stage.Nodes[client % stage.Nodes.Count];
    }
}
