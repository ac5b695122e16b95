using System.Diagnostics;
using System.IO.Compression;

namespace Akka.Sessions.Benchmarks.Nodes;

/// <summary>This program as it was at another commit. It is built once, into <c>artifacts/benchmarks</c>.</summary>
internal static class OtherBuild
{
    private const string Name = "Akka.Sessions.Benchmarks";

    // This program runs in artifacts/bin/<project>/<configuration>.
    private static readonly string Repository = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "..", "..", "..", ".."));

    /// <summary>Returns the path of the executable.</summary>
    /// <param name="build">A commit, a tag, or the path of an executable.</param>
    /// <param name="cancellationToken">Cancels the build.</param>
    internal static async Task<string> FindAsync(string build, CancellationToken cancellationToken)
    {
        if (File.Exists(build)) return Path.GetFullPath(build);
        var commit = await RunAsync("git", ["rev-parse", "--verify", $"{build}^{{commit}}"], Repository, cancellationToken);
        var folder = Path.Combine(Repository, "artifacts", "benchmarks", commit);
        if (!Directory.Exists(folder)) await BuildAsync(commit, folder, cancellationToken);
        return Path.Combine(folder, OperatingSystem.IsWindows() ? $"{Name}.exe" : Name);
    }

    private static async Task BuildAsync(string commit, string folder, CancellationToken cancellationToken)
    {
        var source = Directory.CreateTempSubdirectory("akka-sessions-benchmarks-").FullName;
        try
        {
            var archive = Path.Combine(source, "source.zip");
            await RunAsync("git", ["archive", "--format=zip", $"--output={archive}", commit], Repository, cancellationToken);
            await ZipFile.ExtractToDirectoryAsync(archive, source, cancellationToken);
            // An interrupted build must not pass for a complete one.
            var partial = $"{folder}.partial";
            string[] publish = ["publish", $"benchmarks/{Name}", "-o", partial, "-p:RunAnalyzers=false", "--disable-build-servers"];
            await RunAsync("dotnet", publish, source, cancellationToken);
            Directory.Move(partial, folder);
        }
        finally
        {
            Directory.Delete(source, recursive: true);
        }
    }

    private static async Task<string> RunAsync(string program, string[] arguments, string folder, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            UseShellExecute = false, WorkingDirectory = folder, RedirectStandardOutput = true,
        };
        using var process = Process.Start(start) ?? throw new InvalidOperationException($"{program} did not start.");
        var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return process.ExitCode == 0
            ? output.Trim()
            : throw new InvalidOperationException($"'{program} {string.Join(' ', arguments)}' ended with {process.ExitCode}.\n{output}");
    }
}
