using Microsoft.AspNetCore.Http;

namespace Akka.Sessions.Web.Setup;

/// <summary>The rules for the options of the cookie, so that browsers accept it.</summary>
internal static class CookieRules
{
    private const int MaxCookieNameLength = 64;
    private const string TokenCharacters = "!#$%&'*+-.^_`|~";

    public static IEnumerable<string> Failures(AkkaSessionsOptions options)
    {
        if (options.Cookie is not { } cookie) return ["Cookie is null; it must be a CookieBuilder."];
        return [.. FailuresOfParts(cookie), .. FailuresOfCombinations(cookie, options.PartitionedCookie), .. FailuresOfTimes(options)];
    }

    private static IEnumerable<string> FailuresOfParts(CookieBuilder cookie)
    {
        if (!IsName(cookie.Name))
            yield return $"Cookie.Name is \"{cookie.Name}\"; it must be 1 to {MaxCookieNameLength} letters, digits or {TokenCharacters}.";
        if (cookie.Expiration is not null)
            yield return "Cookie.Expiration is set; use Cookie.MaxAge for a cookie that outlives the browser.";
        if (cookie.MaxAge is { } age && age <= TimeSpan.Zero)
            yield return $"Cookie.MaxAge is {age}; it must be above zero, or not set for a cookie that ends with the browser.";
        if (cookie.Path is { } path && (!path.StartsWith('/') || !IsAttribute(path)))
            yield return $"Cookie.Path is \"{path}\"; it must begin with a slash, without semicolons and control characters.";
        if (cookie.Domain is { } domain && !(domain.Length > 0 && domain.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.')))
            yield return $"Cookie.Domain is \"{domain}\"; it must be a host name.";
        if (cookie.Extensions.FirstOrDefault(extension => !IsAttribute(extension)) is { } extra)
            yield return $"Cookie.Extensions has \"{extra}\"; each must be one attribute, without semicolons and control characters.";
    }

    private static IEnumerable<string> FailuresOfCombinations(CookieBuilder cookie, bool isPartitioned)
    {
        const string always = "Cookie.SecurePolicy must be Always";
        var mayBeInsecure = cookie.SecurePolicy is not CookieSecurePolicy.Always;
        if (isPartitioned && mayBeInsecure)
            yield return $"PartitionedCookie is true, so {always}: browsers refuse such a cookie without Secure.";
        if (cookie.Extensions.Contains("Partitioned", StringComparer.OrdinalIgnoreCase) && mayBeInsecure)
            yield return $"Cookie.Extensions has Partitioned, so {always}: browsers refuse such a cookie without Secure.";
        if (cookie.SameSite is SameSiteMode.None && mayBeInsecure)
            yield return $"Cookie.SameSite is None, so {always}: browsers refuse such a cookie without Secure, and each request would "
                + "begin a session of its own.";
        if (HasPrefix(cookie, "__Secure-") && mayBeInsecure)
            yield return $"Cookie.Name begins with __Secure-, so {always}.";
        if (HasPrefix(cookie, "__Host-") && cookie is not { SecurePolicy: CookieSecurePolicy.Always, Path: "/", Domain: null })
            yield return $"Cookie.Name begins with __Host-, so {always}, Cookie.Path / and Cookie.Domain not set.";
    }

    private static IEnumerable<string> FailuresOfTimes(AkkaSessionsOptions options)
    {
        if (options.CookieGrace < TimeSpan.Zero || options.CookieGrace > TimeSpan.FromMinutes(10))
            yield return $"CookieGrace is {options.CookieGrace}; it must be from 00:00:00 to 00:10:00.";
        if (options.TokenLifetime < TimeSpan.FromSeconds(1) || options.TokenLifetime > TimeSpan.FromHours(1))
            yield return $"TokenLifetime is {options.TokenLifetime}; it must be from 00:00:01 to 01:00:00.";
    }

    private static bool HasPrefix(CookieBuilder cookie, string prefix) =>
        cookie.Name?.StartsWith(prefix, StringComparison.OrdinalIgnoreCase) is true;

    private static bool IsName(string? name)
        => name is { Length: > 0 and <= MaxCookieNameLength }
            && name.All(c => char.IsAsciiLetterOrDigit(c) || TokenCharacters.Contains(c, StringComparison.Ordinal));

    private static bool IsAttribute(string? text) => text is { Length: > 0 } && text.All(c => c is not ';' && !char.IsControl(c));
}
