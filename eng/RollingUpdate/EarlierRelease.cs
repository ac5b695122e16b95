using System.ComponentModel;
using System.Diagnostics;
using System.IO.Compression;

namespace RollingUpdate;

/// <summary>An application as it was at an earlier release, in a folder that goes with it.</summary>
/// <param name="commit">The release.</param>
internal sealed class EarlierRelease(string commit) : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("akka-sessions-release-");

    /// <summary>Whether git is installed, and this clone goes back so far.</summary>
    public async Task<bool> IsHereAsync()
    {
        try
        {
            return await GitAsync("cat-file", "-e", $"{commit}^{{commit}}") == 0;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }

    /// <summary>Returns the path of the application.</summary>
    /// <param name="project">Its folder. If the release lacks that, today's files are built with the release's library.</param>
    public async Task<string> BuildAsync(string project)
    {
        var archive = Path.Combine(_home.FullName, "source.zip");
        if (await GitAsync("archive", "--format=zip", $"--output={archive}", commit) != 0)
            throw new InvalidOperationException($"git could not write what {commit} holds to {archive}.");
        await ZipFile.ExtractToDirectoryAsync(archive, _home.FullName);
        if (new DirectoryInfo(Path.Combine(_home.FullName, project)) is { Exists: false } folder)
        {
            folder.Create();
            foreach (var file in Directory.GetFiles(Pages.PathOf(project)))
                File.Copy(file, Path.Combine(folder.FullName, Path.GetFileName(file)));
        }

        await using var build = new Job(
            ["build", project, "-p:BuildProjectReferences=true", "-tl:off"], _home.FullName, Path.Combine(_home.FullName, "build.log"));
        await build.OutputAsync(Timeout);
        return Shops.PathIn(Path.Combine(_home.FullName, "artifacts"), project);
    }

    public void Dispose() => _home.Delete(recursive: true);

    private static async Task<int> GitAsync(params string[] arguments)
    {
        var start = new ProcessStartInfo("git", arguments)
        {
            UseShellExecute = false, WorkingDirectory = Pages.PathOf("."), RedirectStandardError = true,
        };
        using var git = Process.Start(start) ?? throw new InvalidOperationException("git did not start.");
        await git.StandardError.ReadToEndAsync();
        await git.WaitForExitAsync();
        return git.ExitCode;
    }
}
