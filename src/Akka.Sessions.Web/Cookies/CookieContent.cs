using System.Security.Cryptography;
using Akka.Sessions.Web.Binding;
using Microsoft.AspNetCore.DataProtection;

namespace Akka.Sessions.Web.Cookies;

/// <summary>
/// The content of the session cookie: the id, plain or encrypted, and after a dot the route, which a load balancer must be able to read.
/// Whatever a browser sends, reading it never throws.
/// </summary>
internal sealed class CookieContent(IDataProtector? protector)
{
    // The longest id has 210 characters when it is encrypted.
    private const int MaxProtectedLength = 512;

    private static readonly CarriedCookie Malformed = new(null, null, FormerSession.Malformed);

    public CarriedCookie Read(string cookie)
    {
        if (protector is null) return Named(cookie);
        if (cookie.Length > MaxProtectedLength) return Malformed;
        var dot = cookie.IndexOf('.', StringComparison.Ordinal);
        try
        {
            var value = protector.Unprotect(dot < 0 ? cookie : cookie[..dot]);
            return Named(dot < 0 ? value : value + cookie[dot..]);
        }
        catch (CryptographicException)
        {
            // It is forged, or encrypted with keys that this node does not have.
            return new(null, null, FormerSession.Unknown);
        }
    }

    public string Write(SessionId id, string? route)
    {
        var value = protector is null ? id.Value : protector.Protect(id.Value);
        return route is null ? value : $"{value}.{route}";
    }

    // Only the cookie has the route. Managers and messages know a session by its value alone.
    private static CarriedCookie Named(string text) =>
        SessionId.TryParse(text, out var id) ? new(new SessionId(id.Value), id.Route, FormerSession.None) : Malformed;
}
