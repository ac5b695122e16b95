namespace Akka.Sessions.TestSupport;

/// <summary>A line of <c>eng/releases.txt</c>. The file is used in place of tags, because not every clone has them.</summary>
public sealed record Release(string Version, string Commit)
{
    /// <summary>All releases, the oldest one first.</summary>
    public static IReadOnlyList<Release> All { get; } =
        [.. File.ReadLines(Pages.PathOf("eng", "releases.txt")).Select(line => line.Split(' ')).Select(words => new Release(words[0], words[1]))];

    /// <summary>Returns the commit of a version. Any other name is taken to be a commit already.</summary>
    public static string CommitOf(string name) => All.FirstOrDefault(release => release.Version == name)?.Commit ?? name;
}
