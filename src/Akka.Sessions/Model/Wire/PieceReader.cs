using System.Text;
using Akka.Sessions.Wire.Format;

namespace Akka.Sessions.Wire;

/// <summary>
/// Converts received pieces to the model. If anything exceeds a limit, or no member can have written it, the payload is refused. Deltas
/// and attributes are read without the generated classes, because a starting node reads millions of them.
/// </summary>
/// <param name="author">The writer of stamps that name none.</param>
/// <param name="takes">Whether a session is wanted; null if all are.</param>
internal readonly struct PieceReader(int author, Func<SessionId, bool>? takes)
{
    private readonly List<SessionPiece> _read = new(1);

    /// <summary>Returns created sessions first, then deltas, ends and accesses.</summary>
    public IReadOnlyList<SessionPiece> Read(ReadOnlySpan<byte> payload)
    {
        for (var kind = Pieces.CreatedFieldNumber; kind <= Pieces.AccessedFieldNumber; kind++)
        {
            for (var fields = new EncodedFields(payload); fields.MoveNext("session pieces");)
            {
                if (fields.Number != (ulong)kind) continue;
                if (kind is Pieces.DeltaFieldNumber) AddDelta(fields.Content, created: null, end: null);
                else if (kind is Pieces.AccessedFieldNumber) AddAccesses(Parsing.Read(SessionsAccessed.Parser, fields.Content, "accesses"));
                else AddSession(fields.Content, isEnded: kind is Pieces.EndedFieldNumber);
            }
        }

        return _read;
    }

    // A created session has the first two fields of an ended one.
    private void AddSession(ReadOnlySpan<byte> session, bool isEnded)
    {
        ReadOnlySpan<byte> delta = default;
        long? created = isEnded ? null : 0;
        List<SessionMove>? moves = null;
        SessionVerdict? verdict = null;
        for (var fields = new EncodedFields(session); fields.MoveNext("session");)
        {
            switch (fields.Number)
            {
                case SessionEnded.DeltaFieldNumber: delta = fields.Content; break;
                case SessionEnded.CreatedFieldNumber: created = fields.SignedValue; break;
                case SessionEnded.MovesFieldNumber:
                    (moves ??= []).Add(Move(Parsing.Read(Format.Move.Parser, fields.Content, "move")));
                    WireLimits.Count(moves.Count, WireLimits.Moves, "moves of a session");
                    break;
                case SessionEnded.VerdictFieldNumber:
                    verdict = Verdict(Parsing.Read(Format.Verdict.Parser, fields.Content, "verdict"));
                    break;
            }
        }

        if (delta.IsEmpty) throw new WireFormatException(isEnded ? "The ended session has no id." : "The created session has no delta.");
        var end = !isEnded ? null
            : SessionEnd.Of(moves ?? [], verdict) ?? throw new WireFormatException("The ended session has neither a move nor a verdict.");
        AddDelta(delta, created, end);
    }

    private void AddDelta(ReadOnlySpan<byte> delta, long? created, SessionEnd? end)
    {
        var head = new DeltaHead(delta);
        if (takes?.Invoke(head.Id) is false) return;
        WireLimits.Count(head.Attributes, WireLimits.Attributes, "attributes of a session");
        var highest = head.Time == 0 ? default : Stamp(head.Time, head.Writer ?? author);
        var properties = SessionProperties.None;
        using var attributes = new AttributeReader(head.Attributes, delta.Length, highest);
        for (var fields = new EncodedFields(delta); fields.MoveNext("delta");)
        {
            if (fields.Number is SessionDelta.AttributesFieldNumber) attributes.Add(fields.Content);
            else properties = PropertyFormat.Read(properties, fields, highest);
        }

        var state = SessionState.Of(attributes.ToSet(), Time(highest, created), Time(highest, head.Accessed), properties, end, highest);
        _read.Add(new(head.Id, state) { IdleFor = Idle(head.IdleFor), IsLeased = head.IsLeased });
    }

    private void AddAccesses(SessionsAccessed accessed)
    {
        WireLimits.Count(accessed.Accesses.Count, WireLimits.Accesses, "accesses in one list");
        foreach (var access in accessed.Accesses)
        {
            if (access.After < 0) throw new WireFormatException($"Invalid access: {access.After} ms after the earliest.");
            var (id, at) = (SessionIdFormat.Read(access.Id, access.IdText), Time(accessed.Base, access.After));
            if (takes?.Invoke(id) is not false) _read.Add(new(id, SessionState.AccessedAt(at)));
        }
    }

    private static TimeSpan Idle(ulong milliseconds) => milliseconds <= SessionState.LongestTimeoutMilliseconds
        ? TimeSpan.FromMilliseconds(milliseconds)
        : throw new WireFormatException($"Invalid idle time: {milliseconds} ms; at most {SessionState.LongestTimeoutMilliseconds}.");

    private SessionMove Move(Move move) =>
        new(SessionIdFormat.Read(move.Target, move.TargetText, move.Route), Stamp(move.Time, move.HasWriter ? move.Writer : author));

    private SessionVerdict Verdict(Verdict verdict) =>
        new(verdict.Invalidated, Stamp(verdict.Time, verdict.HasWriter ? verdict.Writer : author));

    /// <summary>Reads a stamp that was written as a distance from the highest one of its piece.</summary>
    public static Stamp Earlier(Stamp highest, ulong before, int writer) => before < highest.Time
        ? new(highest.Time - before, writer)
        : throw new WireFormatException("A value has no stamp.");

    private static Stamp Stamp(ulong time, int writer) => time is > 0 and <= Model.Stamp.MaxTime
        ? new(time, writer)
        : throw new WireFormatException($"Invalid stamp: {time}. It must be from 1 to {Model.Stamp.MaxTime}.");

    private static DateTimeOffset? Time(Stamp highest, long? offset) => offset is { } after ? Time(highest.Milliseconds, after) : null;

    private static DateTimeOffset Time(long milliseconds, long offset)
    {
        // Neither sum can overflow within these bounds.
        const long max = 253_402_300_799_999;
        if (milliseconds is < 0 or > max || offset is < -max or > max || milliseconds + offset is < 1 or > max)
            throw new WireFormatException($"Invalid time: {milliseconds} and {offset} ms since 1970. It must be from 1 to {max}.");
        return DateTimeOffset.FromUnixTimeMilliseconds(milliseconds + offset);
    }

    /// <summary>The fields of a delta that are needed before its attributes and properties can be read.</summary>
    private readonly struct DeltaHead
    {
        public DeltaHead(ReadOnlySpan<byte> delta)
        {
            ReadOnlySpan<byte> id = default, text = default, route = default;
            for (var fields = new EncodedFields(delta); fields.MoveNext("delta");)
            {
                switch (fields.Number)
                {
                    case SessionDelta.IdFieldNumber: id = fields.Content; break;
                    case SessionDelta.IdTextFieldNumber: text = fields.Content; break;
                    case SessionDelta.RouteFieldNumber: route = fields.Content; break;
                    case SessionDelta.TimeFieldNumber: Time = fields.Value; break;
                    case SessionDelta.WriterFieldNumber: Writer = (int)fields.Value; break;
                    case SessionDelta.AttributesFieldNumber: Attributes++; break;
                    case SessionDelta.AccessedFieldNumber: Accessed = fields.SignedValue; break;
                    case SessionDelta.IdleForFieldNumber: IdleFor = fields.Value; break;
                    case SessionDelta.IsLeasedFieldNumber: IsLeased = fields.Value != 0; break;
                }
            }

            Id = SessionIdFormat.Read(id, Encoding.UTF8.GetString(text), Encoding.UTF8.GetString(route));
        }

        public SessionId Id { get; }

        public ulong Time { get; }

        public int? Writer { get; }

        public int Attributes { get; }

        public long? Accessed { get; }

        public ulong IdleFor { get; }

        public bool IsLeased { get; }
    }
}
