using Google.Protobuf;

namespace Akka.Sessions.Transport;

/// <summary>Entries of the distributed cache. Payloads are copied without being read.</summary>
internal static class PartitionFormat
{
    public static IMessage Write(PartitionRequest question) =>
        new Wire.Format.PartitionRequest { Id = (ulong)question.Id, Partition = question.Key.Partition, Name = question.Key.Name };

    public static PartitionRequest ReadQuestion(ReadOnlySpan<byte> bytes)
    {
        var question = Parsing.Read(Wire.Format.PartitionRequest.Parser, bytes, "question for an entry");
        var partition = WireLimits.Number(question.Partition, 0, CacheKey.Partitions - 1, "partition");
        return new((long)question.Id, new(partition, WireLimits.Text(question.Name, WireLimits.NameLength, "name of an entry")));
    }

    public static IMessage Write(PartitionReply answer) =>
        new Wire.Format.PartitionReply { Id = (ulong)answer.Id, IsWhole = answer.IsWhole, Payload = CommonFormat.Bytes(answer.Payload) };

    public static PartitionReply ReadAnswer(ReadOnlySpan<byte> bytes)
    {
        var answer = Parsing.Read(Wire.Format.PartitionReply.Parser, bytes, "answer with an entry");
        return new((long)answer.Id, answer.IsWhole, answer.Payload.Memory);
    }
}
