using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using KillAll;

// Kills three nodes with folders at once, while browsers write. Then it starts them again, and checks what is lost.
// The arguments are the number of rounds, and the seed.
var rounds = args is [var first, ..] ? int.Parse(first, CultureInfo.InvariantCulture) : 50;
var seed = args is [_, var second] ? int.Parse(second, CultureInfo.InvariantCulture) : RandomNumberGenerator.GetInt32(100_000);
var (random, promised) = (new Random(seed), TimeSpan.FromSeconds(2));
using var nodes = new Nodes();
var browsers = new Browsers(nodes);
var oldest = TimeSpan.Zero;
Console.WriteLine($"Seed {seed}. The folders and logs are in {nodes.Home}, and stay there after a failure.");
await nodes.StartAsync(random);
await nodes.ReadyAsync();
for (var round = 1; round <= rounds; round++)
{
    var since = Stopwatch.StartNew();
    var (changes, killedAt) = await browsers.WriteUntilKillAsync(TimeSpan.FromSeconds(0.2 + (4.8 * random.NextDouble())), random);
    // Now and then the nodes are also killed while they start.
    while (random.Next(6) == 0)
    {
        await nodes.StartAsync(random);
        await Task.Delay(nodes.StartTime * random.NextDouble());
        nodes.KillAll();
    }

    await nodes.StartAsync(random);
    await nodes.ReadyAsync();
    var lost = await browsers.FindLostAsync(killedAt, random);
    var worst = lost.MaxBy(loss => loss.Age) ?? new("nothing", TimeSpan.Zero);
    if (worst.Age > oldest) oldest = worst.Age;
    Console.WriteLine($"{(worst.Age > promised ? "FAIL" : "ok  ")} {round}. {lost.Count} of {changes} changes are lost. "
        + $"The oldest is {worst.Change}, {worst.Age.TotalSeconds:F2} s before the kill ({since.Elapsed.TotalSeconds:0} s)");
}

Console.WriteLine($"The oldest lost change was {oldest.TotalSeconds:F2} s old. {browsers}");
if (oldest > promised) return 1;
nodes.Delete();
return 0;
