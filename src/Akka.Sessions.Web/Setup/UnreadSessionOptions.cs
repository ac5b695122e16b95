using Akka.Sessions.Web.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Akka.Sessions.Web.Setup;

/// <summary>Options of ASP.NET Core's own sessions that the application still sets. Only <c>UseSession()</c> reads them.</summary>
internal static class UnreadSessionOptions
{
    /// <summary>Logs those that would make a difference. To be called when the pipeline is built.</summary>
    public static void WarnIfSet(IServiceProvider services)
    {
        var sessions = services.GetRequiredService<WebSessions>();
        var set = services.GetRequiredService<IOptions<SessionOptions>>().Value;
        var unread = string.Join(", ", Unread(set, sessions.Options, isMirrored: sessions.Mirror is not null));
        if (unread.Length > 0) sessions.Log.SessionOptionsUnread(unread);
    }

    private static IEnumerable<string> Unread(SessionOptions set, AkkaSessionsOptions read, bool isMirrored)
    {
        var usual = new SessionOptions();
        return
            from option in new (string Name, object? Set, object? Usual, object? Read)[]
            {
                (nameof(set.IdleTimeout), set.IdleTimeout, usual.IdleTimeout, read.IdleTimeout),
                ("Cookie.Name", set.Cookie.Name, usual.Cookie.Name, read.Cookie.Name),
                ("Cookie.Path", set.Cookie.Path, usual.Cookie.Path, read.Cookie.Path),
                ("Cookie.Domain", set.Cookie.Domain, usual.Cookie.Domain, read.Cookie.Domain),
                ("Cookie.MaxAge", set.Cookie.MaxAge, usual.Cookie.MaxAge, read.Cookie.MaxAge),
                ("Cookie.HttpOnly", set.Cookie.HttpOnly, usual.Cookie.HttpOnly, read.Cookie.HttpOnly),
                ("Cookie.SameSite", set.Cookie.SameSite, usual.Cookie.SameSite, read.Cookie.SameSite),
                ("Cookie.SecurePolicy", set.Cookie.SecurePolicy, usual.Cookie.SecurePolicy, read.Cookie.SecurePolicy),
                ("Cookie.IsEssential", set.Cookie.IsEssential, usual.Cookie.IsEssential, read.Cookie.IsEssential),
            }
            where !Equals(option.Set, option.Usual) && !Equals(option.Set, option.Read)
            // A mirror has a cookie of its own, and compares the timeouts itself.
            where !isMirrored || option.Name is not ("Cookie.Name" or nameof(set.IdleTimeout))
            select $"{option.Name} = {option.Set}";
    }
}
