using System.Text;
using static Akka.Sessions.Tests.Generators.SomeMembers;

namespace Akka.Sessions.Tests.Folders;

/// <summary>Files that version 0.4.0 has written stay readable. Never write them anew.</summary>
public sealed class KeptFolderTests : IDisposable
{
    private readonly ScratchFolder _folder = new();

    [Fact]
    public void Sessions_ends_accesses_and_keys_are_read()
    {
        using var node = StartWith("Sessions1");

        Assert.Equal(("tea, eggs", "ended"), (node.FoundCart(1), node.FoundCart(2)));
        Assert.Equal(Now.AddSeconds(1), node.Found.Sessions!.States[WritingNode.IdOf(1)].LastAccessed);
        Assert.True(node.Found.Sessions.Summary is { ClusterSize: 2, Ends.Members.Count: 2, Contact: var at } && at == Now.AddSeconds(11));
        Assert.Equal(["key"], node.Found.Keys);
    }

    [Fact]
    public void Attributes_that_were_replaced_added_or_removed_in_later_records_are_read()
    {
        using var node = StartWith("Changes1");

        var attributes = node.Found.Sessions!.States[WritingNode.IdOf(1)].Attributes;
        Assert.Equal(["added", "cart", "unchanged"], attributes.LiveNames);
        Assert.Equal(
            ["honey", "milk", "bread"],
            attributes.LiveNames.Select(name => attributes.TryGetValue(name, out var value) ? Encoding.UTF8.GetString(value.Span) : null));
    }

    public void Dispose() => _folder.Dispose();

    private WritingNode StartWith(string kept)
    {
        Directory.CreateDirectory(_folder.FullName);
        File.Copy(Pages.PathOf("tests", "Akka.Sessions.Tests", "Node", "Folders", kept, "0000000001.sessions"), _folder.PathOf(1));
        return new(FolderFiles.Open(_folder.FullName, ["the secret of the kept files"]));
    }
}
