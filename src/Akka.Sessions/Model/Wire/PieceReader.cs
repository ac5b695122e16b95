using Akka.Sessions.Wire.Format;

namespace Akka.Sessions.Wire;

/// <summary>
/// Converts received pieces to the model. If anything exceeds a limit, or no member can have written it, the payload is refused.
/// </summary>
internal readonly struct PieceReader(int author)
{
    public SessionPiece Read(SessionDelta delta) => Piece(delta, State(delta, null, null));

    public SessionPiece Read(SessionCreated created)
    {
        var delta = created.Delta ?? throw new WireFormatException("The created session has no delta.");
        return Piece(delta, State(delta, Time(delta, created.Created), null));
    }

    public SessionPiece Read(SessionEnded ended)
    {
        var delta = ended.Delta ?? throw new WireFormatException("The ended session has no id.");
        WireLimits.Count(ended.Moves.Count, WireLimits.Moves, "moves of a session");
        var end = SessionEnd.Of(ended.Moves.Select(Move), Verdict(ended.Verdict))
            ?? throw new WireFormatException("The ended session has neither a move nor a verdict.");
        return Piece(delta, State(delta, ended.HasCreated ? Time(delta, ended.Created) : null, end));
    }

    public static SessionPiece Read(long baseMilliseconds, Access access)
    {
        if (access.After < 0) throw new WireFormatException($"Invalid access: {access.After} ms after the earliest.");
        return new(SessionIdFormat.Read(access.Id, access.IdText), SessionState.AccessedAt(Time(baseMilliseconds, access.After)));
    }

    private static SessionPiece Piece(SessionDelta delta, SessionState state) =>
        new(Id(delta), state) { IdleFor = Idle(delta.IdleFor), IsLeased = delta.IsLeased };

    private static TimeSpan Idle(ulong milliseconds) => milliseconds <= SessionState.LongestTimeoutMilliseconds
        ? TimeSpan.FromMilliseconds(milliseconds)
        : throw new WireFormatException($"Invalid idle time: {milliseconds} ms; at most {SessionState.LongestTimeoutMilliseconds}.");

    private static SessionId Id(SessionDelta delta) => SessionIdFormat.Read(delta.Id, delta.IdText, delta.Route);

    private SessionState State(SessionDelta delta, DateTimeOffset? created, SessionEnd? end)
    {
        WireLimits.Count(delta.Attributes.Count, WireLimits.Attributes, "attributes of a session");
        var highest = delta.Time == 0 ? default : Stamp(delta.Time, delta.HasWriter ? delta.Writer : author);
        return SessionState.Of(
            AttributeSet.Of(delta.Attributes.Select(a => Attribute(a, highest))),
            created,
            delta.HasAccessed ? Time(delta, delta.Accessed) : null,
            PropertyFormat.Read(delta, highest),
            end,
            highest);
    }

    private static (string Name, AttributeCell Cell) Attribute(Format.Attribute attribute, Stamp highest)
    {
        if (attribute.Name.Length == 0) throw new WireFormatException("An attribute has no name.");
        WireLimits.Text(attribute.Name, WireLimits.NameLength, "attribute name");
        WireLimits.Count(attribute.Value.Length, WireLimits.ValueBytes, "bytes of an attribute");
        var stamp = Earlier(highest, attribute.Before, attribute.HasWriter ? attribute.Writer : highest.Writer);
        if (!attribute.Removed) return (attribute.Name, AttributeCell.Written(attribute.Value.Span, stamp));
        return attribute.Value.IsEmpty
            ? (attribute.Name, AttributeCell.Removed(stamp))
            : throw new WireFormatException("A removed attribute has a value.");
    }

    private SessionMove Move(Move move) =>
        new(SessionIdFormat.Read(move.Target, move.TargetText, move.Route), Stamp(move.Time, move.HasWriter ? move.Writer : author));

    private SessionVerdict? Verdict(Verdict? verdict) => verdict is null
        ? null
        : new(verdict.Invalidated, Stamp(verdict.Time, verdict.HasWriter ? verdict.Writer : author));

    /// <summary>Reads a stamp that was written as a distance from the highest one of its piece.</summary>
    public static Stamp Earlier(Stamp highest, ulong before, int writer) => before < highest.Time
        ? new(highest.Time - before, writer)
        : throw new WireFormatException("A value has no stamp.");

    private static Stamp Stamp(ulong time, int writer) => time is > 0 and <= Model.Stamp.MaxTime
        ? new(time, writer)
        : throw new WireFormatException($"Invalid stamp: {time}. It must be from 1 to {Model.Stamp.MaxTime}.");

    private static DateTimeOffset Time(SessionDelta delta, long offset) => Time((long)(delta.Time >> 16), offset);

    private static DateTimeOffset Time(long milliseconds, long offset)
    {
        // Neither sum can overflow within these bounds.
        const long max = 253_402_300_799_999;
        if (milliseconds is < 0 or > max || offset is < -max or > max || milliseconds + offset is < 1 or > max)
            throw new WireFormatException($"Invalid time: {milliseconds} and {offset} ms since 1970. It must be from 1 to {max}.");
        return DateTimeOffset.FromUnixTimeMilliseconds(milliseconds + offset);
    }
}
