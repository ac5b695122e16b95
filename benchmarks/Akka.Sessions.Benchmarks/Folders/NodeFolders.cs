using System.Globalization;
using Akka.Sessions.Benchmarks.Nodes;

namespace Akka.Sessions.Benchmarks.Folders;

/// <summary>A temporary place with a folder for each node.</summary>
internal sealed class NodeFolders : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("akka-sessions-folders-");

    internal long Bytes => Files.Sum(file => file.Length);

    /// <summary>The rewrites that have begun, on all nodes. Each of them starts the file with the next number.</summary>
    internal int Rewrites => Files
        .GroupBy(file => file.DirectoryName, StringComparer.Ordinal)
        .Sum(files => files.Max(file => int.Parse(Path.GetFileNameWithoutExtension(file.Name), CultureInfo.InvariantCulture)));

    /// <summary>A node has several files only during a rewrite.</summary>
    internal bool IsRewriting => Files.Count() > _home.GetDirectories().Length;

    private IEnumerable<FileInfo> Files => _home.EnumerateFiles("0*.sessions", SearchOption.AllDirectories);

    internal Task<Servers> StartAsync(int nodes, int bytes, CancellationToken cancellationToken) => Servers.StartAsync(
        SessionKind.ReplicatedToOne, bytes, cancellationToken, folder: _home.FullName, count: nodes, environment: FolderCommand.WithSecret);

    public void Dispose() => _home.Delete(recursive: true);
}
