using Akka.Sessions.Benchmarks.Copies;
using Akka.Sessions.Benchmarks.Nodes;
using Akka.Sessions.Benchmarks.Web;

namespace Akka.Sessions.Benchmarks.Folders;

/// <summary>
/// Two nodes with folders take turns with two nodes without. A folder gets a session once a second, however often it changes. So the writes
/// go to a few sessions, which is the best case, and then each to another session, which is the worst case and causes rewrites.
/// </summary>
internal static class FolderWriteRun
{
    private const int Sessions = 20_000;
    private const int Bytes = 100;

    private static readonly TimeSpan TurnTime = TimeSpan.FromSeconds(3);

    // The changes of a turn reach the folder within a second.
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(1.1);

    private static readonly (int InUse, string Rate, int Rounds)[] Cases =
        [(Sessions, Load.Full, 4), (Sessions, "2000", 12), (Load.Browsers, "2000", 4)];

    internal static async Task PrintAsync(TextWriter output, CancellationToken cancellationToken)
    {
        using var folders = new NodeFolders();
        await using var plainNodes =
            await Servers.StartAsync(SessionKind.ReplicatedToOne, Bytes, cancellationToken, environment: FolderCommand.WithSecret);
        await using var folderNodes = await folders.StartAsync(nodes: 2, Bytes, cancellationToken);
        var plainPeople = await People.ComeAsync([plainNodes.Port], Sessions, cancellationToken);
        var folderPeople = await People.ComeAsync([folderNodes.Port], Sessions, cancellationToken);
        await output.WriteLineAsync($"µs for a write without a folder, with one, and their ratio. Two nodes with a secret hold {Sessions} "
            + $"sessions of {ServerApplication.Attributes} attributes of {Bytes} bytes. CPU time is the mean of all turns, on both nodes. "
            + "p99 is the median of the turns, with the middle half of the ratios.");
        await output.WriteLineAsync($"{"",-30}{"rounds",7}{"rewrites",9}{"CPU",22}{"p99",22}");
        foreach (var (inUse, rate, count) in Cases)
        {
            using var plainLoad = await Load.OpenAsync(rate, plainNodes.Port, cancellationToken);
            using var folderLoad = await Load.OpenAsync(rate, folderNodes.Port, cancellationToken);
            if (inUse > Load.Browsers) (plainLoad.People, folderLoad.People) = (plainPeople, folderPeople);
            var rounds = new List<(Turn Plain, Turn Folder)>();
            // The first round is for warming up.
            while (rounds.Count <= count)
            {
                var plain = await TakeTurnAsync(plainNodes, plainLoad, folders, cancellationToken);
                rounds.Add((plain, await TakeTurnAsync(folderNodes, folderLoad, folders, cancellationToken)));
            }

            rounds.RemoveAt(0);
            Print(output, $"{inUse} in use, {(rate is Load.Full ? "full load" : $"{rate}/s")}", rounds);
            if (rounds.FindAll(round => round.Folder.Rewrites > 0) is [_, ..] rewriting) Print(output, "  turns with a rewrite", rewriting);
        }
    }

    // A turn includes all the work that it causes, so that none of it disturbs the next turn.
    private static async Task<Turn> TakeTurnAsync(Servers nodes, Load load, NodeFolders folders, CancellationToken cancellationToken)
    {
        var (cpu, rewrites) = (nodes.ProcessorTime(), folders.Rewrites);
        var times = await load.RunAsync("/write", TurnTime, cancellationToken);
        rewrites = folders.Rewrites - rewrites;
        await Task.Delay(Rest, cancellationToken);
        while (folders.IsRewriting) await Task.Delay(Rest / 10, cancellationToken);
        return new((nodes.ProcessorTime() - cpu).TotalMicroseconds, times.Length, times[(int)(times.Length * 0.99)], rewrites);
    }

    private static void Print(TextWriter output, string title, List<(Turn Plain, Turn Folder)> rounds)
    {
        var (plain, folder) = (rounds.ConvertAll(round => round.Plain), rounds.ConvertAll(round => round.Folder));
        var (plainP99, folderP99) = (plain.ConvertAll(turn => turn.P99), folder.ConvertAll(turn => turn.P99));
        output.WriteLine(
            FormattableString.Invariant($"{title,-30}{rounds.Count,7}{folder.Sum(turn => turn.Rewrites),9}")
            + FormattableString.Invariant($"{Cpu(plain),8:F0}{Cpu(folder),8:F0}{Cpu(folder) / Cpu(plain),6:F2}")
            + FormattableString.Invariant($"{Median.Of(plainP99),11:F0}{Median.Of(folderP99),11:F0}  {Ratio.Of(folderP99, plainP99)}"));

        static double Cpu(List<Turn> turns) => turns.Sum(turn => turn.Cpu) / turns.Sum(turn => turn.Writes);
    }

    /// <summary>The times are in µs. Only the rewrites count that began while the browsers wrote.</summary>
    private sealed record Turn(double Cpu, int Writes, double P99, int Rewrites);
}
