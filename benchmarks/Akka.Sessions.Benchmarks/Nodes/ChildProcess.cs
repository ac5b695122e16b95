using System.Diagnostics;

namespace Akka.Sessions.Benchmarks.Nodes;

/// <summary>This program once more, or another build of it, as a process of its own, for one of its hidden commands.</summary>
internal static class ChildProcess
{
    internal static Process Start(
        string command, string[] arguments, bool isHeard = false, string? build = null, Dictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo(build ?? Environment.ProcessPath!)
        {
            UseShellExecute = false, RedirectStandardInput = true, RedirectStandardOutput = isHeard,
        };
        // As every web application has it.
        start.Environment["DOTNET_gcServer"] = "1";
        // With profiles the runtime goes on compiling for a minute, which costs more than the requests do. This settles within seconds.
        start.Environment["DOTNET_TieredPGO"] = "0";
        start.Environment["DOTNET_TC_CallCountingDelayMs"] = "0";
        // Or it looks at every file that changes beneath the current folder.
        start.Environment["DOTNET_hostBuilder__reloadConfigOnChange"] = "false";
        foreach (var (name, value) in environment ?? []) start.Environment[name] = value;
        if (build is null && Path.GetFileNameWithoutExtension(Environment.ProcessPath) == "dotnet")
            start.ArgumentList.Add(Environment.GetCommandLineArgs()[0]);
        start.ArgumentList.Add(command);
        foreach (var argument in arguments) start.ArgumentList.Add(argument);
        return Process.Start(start) ?? throw new InvalidOperationException($"The process did not start: {start.FileName}");
    }

    internal static async Task EndAsync(Process process)
    {
        using (process)
        {
            if (!process.HasExited) process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
        }
    }
}
