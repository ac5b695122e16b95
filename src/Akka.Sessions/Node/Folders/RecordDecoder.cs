using System.Buffers;
using System.Runtime.ExceptionServices;

namespace Akka.Sessions.Folders;

/// <summary>Decodes the sessions in records on all processors, because that takes most of the time until a node is ready.</summary>
/// <param name="take">Gets the records in their order, on the calling thread, each with its pieces if it has any.</param>
internal sealed class RecordDecoder(Action<RecordKind, ReadOnlyMemory<byte>, IReadOnlyList<SessionPiece>> take)
{
    private const int BatchBytes = 2 * 1024 * 1024;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly List<(RecordKind Kind, Range Place)> _records = [];

    public void Add(RecordKind kind, ReadOnlyMemory<byte> content)
    {
        _records.Add((kind, _bytes.WrittenCount..(_bytes.WrittenCount + content.Length)));
        _bytes.Write(content.Span);
        if (_bytes.WrittenCount >= BatchBytes) Flush();
    }

    /// <summary>Passes on the records that are still here.</summary>
    /// <exception cref="WireFormatException">A record can't be decoded.</exception>
    public void Flush()
    {
        var pieces = new IReadOnlyList<SessionPiece>[_records.Count];
        // A few records aren't worth other threads.
        var options = new ParallelOptions { MaxDegreeOfParallelism = _bytes.WrittenCount < BatchBytes ? 1 : Environment.ProcessorCount };
        try
        {
            Parallel.For(0, pieces.Length, options, at => pieces[at] = Decode(_records[at].Kind, _records[at].Place));
        }
        catch (AggregateException e)
        {
            ExceptionDispatchInfo.Throw(e.InnerExceptions[0]);
        }

        foreach (var (at, (kind, place)) in _records.Index()) take(kind, _bytes.WrittenMemory[place], pieces[at]);
        _records.Clear();
        _bytes.ResetWrittenCount();
    }

    private IReadOnlyList<SessionPiece> Decode(RecordKind kind, Range place) =>
        kind is RecordKind.Session or RecordKind.Accesses ? PieceCodec.Read(_bytes.WrittenMemory[place], PieceCodec.NoAuthor) : [];
}
