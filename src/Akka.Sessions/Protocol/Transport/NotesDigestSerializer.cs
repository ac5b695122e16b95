using System.Runtime.Serialization;
using System.Text.Json;
using Akka.Actor;
using Akka.Cluster;
using Akka.DistributedData;
using Akka.DistributedData.Internal;
using Akka.Serialization;

namespace Akka.Sessions.Transport;

/// <summary>
/// Gives equal members' notes an equal digest in every process. Akka.NET's replicator hashes the serialized <see cref="DataEnvelope"/> of a
/// value, and gossips the whole value as long as the hashes of two nodes differ. Its own serializer writes a dictionary in the order of the
/// keys' hash codes, which differ from process to process.
/// </summary>
/// <remarks>These bytes never leave the node, because messages contain their envelopes in Akka.NET's own format.</remarks>
internal sealed class NotesDigestSerializer(ExtendedActorSystem system) : Serializer(system)
{
    /// <summary>HOCON that takes effect only if the actor system has it before the replicator starts.</summary>
    public static readonly string Binding = $$"""
        akka.actor {
          serializers.akka-sessions-notes = "{{SessionMessageSerializer.NameOf(typeof(NotesDigestSerializer))}}"
          serialization-bindings { "{{SessionMessageSerializer.NameOf(typeof(DataEnvelope))}}" = akka-sessions-notes }
        }

        """;

    public override int Identifier => SessionMessageSerializer.WireIdentifier + 1;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj) =>
        obj is DataEnvelope { Data: LWWDictionary<string, string> notes } envelope && Sorted(notes, [.. envelope.Pruning.Keys]) is { } bytes
            ? bytes
            : system.Serialization.FindSerializerForType(typeof(IReplicatorMessage)).ToBinary(obj);

    public override object FromBinary(byte[] bytes, Type type) => throw new SerializationException("A digest is not a message.");

    /// <summary>
    /// Returns the notes and their writers in a fixed order. Returns null for a dictionary of the application, and while the replicators
    /// prune a removed node, because they then must tell each other who has seen that.
    /// </summary>
    /// <param name="notes">The value.</param>
    /// <param name="pruned">The removed nodes that the replicators prune, or have pruned.</param>
    internal static byte[]? Sorted(LWWDictionary<string, string> notes, UniqueAddress[] pruned)
    {
        if (notes.IsEmpty || notes.Values.Any(note => note is null || MemberNote.Read(note) is null)) return null;
        if (Array.Exists(pruned, notes.NeedPruningFrom)) return null;
        IEnumerable<string>[] parts =
            [notes.Entries.Select(note => $"{note.Key} {note.Value}"), notes.ModifiedByNodes.Select(NameOf), pruned.Select(NameOf)];
        return JsonSerializer.SerializeToUtf8Bytes(parts.Select(part => part.Order(StringComparer.Ordinal)));
    }

    private static string NameOf(UniqueAddress node) => FormattableString.Invariant($"{node.Address}#{node.Uid}");
}
