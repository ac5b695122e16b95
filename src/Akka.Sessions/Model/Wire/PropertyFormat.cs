using Akka.Sessions.Wire.Format;

namespace Akka.Sessions.Wire;

/// <summary>The properties of a session in a delta. As everything there, each has its stamp as a distance from the highest one.</summary>
internal static class PropertyFormat
{
    public static void Write(SessionDelta delta, SessionProperties properties, Stamp highest)
    {
        if (properties.IdleTimeout is { } idle) delta.IdleTimeout = Timeout(idle, highest);
        if (properties.AbsoluteTimeout is { } absolute) delta.AbsoluteTimeout = Timeout(absolute, highest);
        if (properties.Principal is { } principal) delta.Principal = Principal(principal, highest);
    }

    /// <summary>Adds a field of a delta to the properties that were read so far, if it is one of them.</summary>
    public static SessionProperties Read(SessionProperties read, EncodedFields field, Stamp highest) => field.Number switch
    {
        SessionDelta.IdleTimeoutFieldNumber => read with { IdleTimeout = Timeout(field.Content, highest) },
        SessionDelta.AbsoluteTimeoutFieldNumber => read with { AbsoluteTimeout = Timeout(field.Content, highest) },
        SessionDelta.PrincipalFieldNumber => read with { Principal = Principal(field.Content, highest) },
        _ => read,
    };

    private static Format.Timeout Timeout(Register<TimeSpan> register, Stamp highest)
    {
        var timeout = new Format.Timeout
        {
            Milliseconds = (long)register.Value.TotalMilliseconds, Before = highest.Time - register.Stamp.Time,
        };
        if (register.Stamp.Writer != highest.Writer) timeout.Writer = register.Stamp.Writer;
        return timeout;
    }

    private static Principal Principal(Register<string> register, Stamp highest)
    {
        var principal = new Principal { Name = register.Value, Before = highest.Time - register.Stamp.Time };
        if (register.Stamp.Writer != highest.Writer) principal.Writer = register.Stamp.Writer;
        return principal;
    }

    private static Register<TimeSpan> Timeout(ReadOnlySpan<byte> bytes, Stamp highest)
    {
        var timeout = Parsing.Read(Format.Timeout.Parser, bytes, "timeout");
        if (timeout.Milliseconds is < -1 or > SessionState.LongestTimeoutMilliseconds)
            throw new WireFormatException($"Invalid timeout: {timeout.Milliseconds} ms; from -1 to {SessionState.LongestTimeoutMilliseconds}.");
        var stamp = PieceReader.Earlier(highest, timeout.Before, timeout.HasWriter ? timeout.Writer : highest.Writer);
        return new(TimeSpan.FromMilliseconds(timeout.Milliseconds), stamp);
    }

    private static Register<string> Principal(ReadOnlySpan<byte> bytes, Stamp highest)
    {
        var principal = Parsing.Read(Format.Principal.Parser, bytes, "principal");
        return new(
            WireLimits.Text(principal.Name, WireLimits.PrincipalLength, "principal name"),
            PieceReader.Earlier(highest, principal.Before, principal.HasWriter ? principal.Writer : highest.Writer));
    }
}
