using System.Text.RegularExpressions;

namespace Akka.Sessions.Sockets;

/// <summary>Reads the text of <see cref="SessionsOptions.Secret"/>. No message repeats any part of it.</summary>
internal static partial class SecretList
{
    public const int LeastLength = 20;
    public const int MostSecrets = 3;
    public const string HowToMake = "Make one with `openssl rand -hex 16`, or with `New-Guid` in PowerShell.";

    private const string None = "none";

    /// <summary>Returns the secrets in their order, and whether nodes without a secret may connect.</summary>
    /// <exception cref="SessionSettingsException">The text is no list of secrets.</exception>
    public static (string[] Secrets, bool AllowsPlain) Read(string? text)
    {
        // An env file of Docker keeps the quotes.
        string[] entries = [.. (text ?? None).Split(',').Select(entry => entry.Trim().Trim('"', '\'').Trim())];
        string[] secrets = [.. entries.Where(entry => !IsNone(entry)).Distinct(StringComparer.Ordinal)];
        if (secrets.Select(MistakeIn).FirstOrDefault(mistake => mistake is not null) is { } first)
            throw new SessionSettingsException($"{ClusterSecret.Setting} {first}");
        if (secrets.Length > MostSecrets)
            throw new SessionSettingsException($"{ClusterSecret.Setting} has {secrets.Length} secrets. It may have at most {MostSecrets}.");
        return (secrets, entries.Any(IsNone));
    }

    private static bool IsNone(string entry) => entry.Equals(None, StringComparison.OrdinalIgnoreCase);

    private static string? MistakeIn(string secret)
    {
        // This is mostly a variable that nobody has set, so it must not open the cluster.
        if (secret.Length == 0) return $"is empty, or has an empty entry. {HowToMake} To do without a secret, write \"{None}\".";
        if (Placeholder().IsMatch(secret)) return $"has a placeholder or a command instead of a secret. {HowToMake}";
        if (NoneWithoutComma().IsMatch(secret)) return $"lacks a comma beside \"{None}\". Write \"<secret>, {None}\".";
        return secret.Length >= LeastLength
            ? null
            : $"has an entry of {secret.Length} characters. A secret needs at least {LeastLength}, and has no comma. {HowToMake}";
    }

    [GeneratedRegex(
        @"^(<.*>|\$\(.*\)|[$#]\{.*\}#?|\$[A-Z_]+|%\w+%|`.*`|\{\{.*\}\}|@Microsoft\..*)$",
        RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture)]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"^none[\s;]|[\s;]none$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.NonBacktracking)]
    private static partial Regex NoneWithoutComma();
}
