using Microsoft.AspNetCore.Http;

namespace Akka.Sessions.Web.SigningIn;

/// <summary>
/// What has happened to tickets in one request. When cookie authentication renews a ticket, it can't be told a new key. So the key and the
/// ticket's times are noted here, and put into the cookie when it is written.
/// </summary>
internal sealed class TicketsOfRequest
{
    private readonly Dictionary<string, RequestTicket> _tickets = new(StringComparer.Ordinal);

    /// <summary>Returns the notes for the key that cookie authentication knows.</summary>
    public RequestTicket this[string key] => _tickets.TryGetValue(key, out var ticket) ? ticket : _tickets[key] = new() { Key = key };

    public static TicketsOfRequest Of(HttpContext context)
    {
        if (context.Items[typeof(TicketsOfRequest)] is TicketsOfRequest tickets) return tickets;
        context.Items[typeof(TicketsOfRequest)] = tickets = new();
        return tickets;
    }

    /// <summary>Returns the ticket that the browser's cookie of a scheme names, whether it was found or not.</summary>
    public RequestTicket? CarriedFor(string? scheme) => scheme is null ? null : _tickets.Values.FirstOrDefault(t => t.Scheme == scheme);
}

internal sealed class RequestTicket
{
    /// <summary>The key of the ticket, or of the one that has replaced it; <see langword="null"/> if this request has ended it.</summary>
    public string? Key { get; set; }

    /// <summary>The scheme in whose cookie the key came.</summary>
    public string? Scheme { get; set; }

    /// <summary>The times that the browser's cookie has, or gets with this response.</summary>
    public TicketTimes? Times { get; set; }

    /// <summary>The identity that this request has read; empty if it has read none.</summary>
    public ReadOnlyMemory<byte> Identity { get; set; }

    /// <summary>The browser gets no cookie, because it may have got that of another ticket since the request came.</summary>
    public bool IsRefused { get; set; }

    /// <summary>The result of ending the ticket.</summary>
    public CommitReceipt? End { get; set; }
}
