using System.Text.Json;
using Akka.Actor;
using Akka.Cluster;
using Akka.DistributedData;
using Microsoft.Extensions.Logging.Abstractions;

namespace Akka.Sessions.Tests.Transport;

/// <summary>Replicators gossip the members' notes only while their digests differ.</summary>
public sealed class NotesDigestTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly UniqueAddress[] Nodes =
        [.. Enumerable.Range(1, 9).Select(node => new UniqueAddress(new("akka.tcp", "sessions", $"node{node}", 4053), node))];

    private static readonly LWWDictionary<string, string> Notes = Nodes.Aggregate(LWWDictionary<string, string>.Empty, (notes, node) =>
        notes.SetItem(node, node.Address.Host!, NoteOf(node)));

    [Fact]
    public void The_digest_does_not_depend_on_the_hash_codes_of_this_process()
    {
        var parts = JsonSerializer.Deserialize<string[][]>(NotesDigestSerializer.Sorted(Notes, []))!;

        Assert.Equal(Nodes.Select(node => $"{node.Address.Host} {NoteOf(node)}"), parts[0], StringComparer.Ordinal);
        Assert.Equal(Nodes.Select(node => $"{node.Address}#{node.Uid}"), parts[1], StringComparer.Ordinal);
    }

    [Fact]
    public void Each_change_and_each_step_of_pruning_changes_the_digest()
    {
        var changed = Notes.SetItem(Nodes[0], "node1", NoteOf(Nodes[0], isDrained: true));
        var removed = Notes.Remove(Nodes[1], "node1");
        var pruned = removed.Prune(Nodes[0], Nodes[1]);

        byte[]?[] digests =
        [
            NotesDigestSerializer.Sorted(Notes, []),
            NotesDigestSerializer.Sorted(changed, []),
            NotesDigestSerializer.Sorted(removed, []),
            NotesDigestSerializer.Sorted(pruned, [Nodes[0]]),
            NotesDigestSerializer.Sorted(pruned, []),
        ];

        Assert.Distinct(digests.Select(digest => Convert.ToHexString(digest!)), StringComparer.Ordinal);
        Assert.Null(NotesDigestSerializer.Sorted(removed, [Nodes[0]]));
    }

    [Fact]
    public void A_dictionary_of_the_application_keeps_its_digest() =>
        Assert.Null(NotesDigestSerializer.Sorted(LWWDictionary.Create(Nodes[0], "colour", "red"), []));

    // The replicator tells subscribers of a change only if the digest has changed. Akka.NET's own digest contains the time of the write.
    [Fact]
    public async Task The_replicator_of_a_node_uses_this_digest()
    {
        const string hocon = """akka { logger-startup-timeout = 2m, remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 } }""";
        var config = NodeConfig.Read(new() { Hocon = hocon }, AppContext.BaseDirectory);
        using var system = SystemFactory.Create("sessions", config, NullLoggerFactory.Instance);
        using var subscriber = Actor.Inbox.Create(system);
        var replicator = DistributedData.DistributedData.Get(system).Replicator;
        var key = new LWWDictionaryKey<string, string>("notes");
        replicator.Tell(Dsl.Subscribe(key, subscriber.Receiver));

        Write(isDrained: false);
        Assert.Equal(NoteOf(Nodes[0]), await NextChangeAsync());
        Write(isDrained: false);
        Write(isDrained: true);

        Assert.Equal(NoteOf(Nodes[0], isDrained: true), await NextChangeAsync());

        void Write(bool isDrained)
        {
            replicator.Tell(Dsl.Update(key, LWWDictionary<string, string>.Empty, WriteLocal.Instance, notes =>
                notes.SetItem(Cluster.Cluster.Get(system), "node1", NoteOf(Nodes[0], isDrained))));
            replicator.Tell(FlushChanges.Instance);
        }

        async Task<string> NextChangeAsync() => Assert.IsType<Changed>(await subscriber.ReceiveAsync(Timeout)).Get(key)["node1"];
    }

    private static string NoteOf(UniqueAddress node, bool isDrained = false) =>
        new MemberNote(ClusterMembers.IdOf(node), isDrained).Write();
}
