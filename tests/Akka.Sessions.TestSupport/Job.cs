namespace Akka.Sessions.TestSupport;

/// <summary>A <c>dotnet</c> that a page had started. It ends with the test at the latest.</summary>
public sealed class Job : IAsyncDisposable
{
    private readonly string _command;
    private readonly NodeLog _log;
    private readonly DotnetProcess _process;
    private bool _isKilled;

    public Job(string[] arguments, string folder, string log)
    {
        _command = $"dotnet {string.Join(' ', arguments)}";
        _log = new(log);
        _process = DotnetProcess.Start(arguments, folder, _log, OwnBuild.Impose);
    }

    /// <summary>Nobody ended it, and it runs no more.</summary>
    public bool HasFailed => _process.HasExited && !_isKilled;

    /// <summary>Waits for its end.</summary>
    /// <exception cref="InvalidOperationException">It ended with an error.</exception>
    public async Task<string> OutputAsync(TimeSpan timeout)
    {
        using var timedOut = new CancellationTokenSource(timeout);
        var exitCode = await _process.ExitAsync(timedOut.Token);
        return exitCode == 0 ? string.Join('\n', _log.Tail) : throw new InvalidOperationException($"It ended with {exitCode}.\n{this}");
    }

    public async Task KillAsync()
    {
        _isKilled = true;
        _process.Kill();
        await _process.ExitAsync(CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process.Dispose();
        _log.Dispose();
    }

    /// <summary>The last that it said.</summary>
    public override string ToString() => $"--- {_command}\n{string.Join('\n', _log.Tail)}";
}
