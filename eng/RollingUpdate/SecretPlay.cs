using System.Security.Cryptography;

namespace RollingUpdate;

/// <summary>Switches the secret on and changes it by rolling restarts, in one cluster without Akka.Hosting and in one with it.</summary>
internal static class SecretPlay
{
    private const string Project = "eng/CartServer";

    /// <summary>Returns the exit code.</summary>
    /// <param name="release">The release to start from. Its nodes have no secret.</param>
    /// <param name="artifacts">The folder of this build.</param>
    /// <param name="interrupted">Cancels the play.</param>
    public static async Task<int> RunAsync(EarlierRelease release, string artifacts, CancellationToken interrupted)
    {
        var (before, now) = ("", Shops.PathIn(artifacts, Project));
        var (first, second) = (RandomNumberGenerator.GetHexString(32), RandomNumberGenerator.GetHexString(32));
        await using var own = new SecretCluster(usesHosting: false, interrupted);
        await using var hosted = new SecretCluster(usesHosting: true, interrupted);
        return await Steps.PlayAsync(
            [
                ("The earlier release still builds", async () => Path.GetFileName(before = await release.BuildAsync(Project))),
                ("Three nodes of it share carts and keys", () => BothAsync(cluster => cluster.StartAsync(before))),
                ("These stay in an update to \"S, none\"", () => UpdateAsync($"{first}, none")),
                ("They stay in a restart with \"S\"", () => UpdateAsync(first)),
                ("They stay in a restart with \"T, S\"", () => UpdateAsync($"{second}, {first}")),
                ("They stay in a restart with \"T\"", () => UpdateAsync(second)),
                ("Copies without a secret and with S get nothing", () => BothAsync(cluster => cluster.RefuseAsync(now, null, first))),
            ],
            interrupted);

        Task<string> UpdateAsync(string secret) => BothAsync(cluster => cluster.UpdateAsync(now, secret));

        async Task<string> BothAsync(Func<SecretCluster, Task<string>> play) =>
            string.Join("; with Akka.Hosting: ", await Task.WhenAll(play(own), play(hosted)));
    }
}
