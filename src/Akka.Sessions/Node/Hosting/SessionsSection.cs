using Microsoft.Extensions.Configuration;

namespace Akka.Sessions.Hosting;

/// <summary>The section of the application's configuration that is read by default.</summary>
internal static class SessionsSection
{
    public const string Name = "AkkaSessions";

    private const string Nodes = nameof(SessionsOptions.Nodes);

    /// <param name="options">Gets the values of the section. They may be the options of the web side, which have more properties.</param>
    /// <param name="configuration">The application's configuration, if it has one.</param>
    /// <exception cref="SessionSettingsException">The nodes or the secrets are a list.</exception>
    public static void Bind(SessionsOptions options, IConfiguration? configuration)
    {
        if (configuration?.GetSection(Name) is not { } section) return;
        if (section.GetSection(Nodes).GetChildren().Any())
        {
            throw new SessionSettingsException(
                $"{Name}:{Nodes} is a list. Write one text, \"10.0.0.1, 10.0.0.2\". If several files have a list, .NET mixes their "
                + "entries, and a node could join the wrong cluster.");
        }

        if (section.GetSection(nameof(SessionsOptions.Secret)).GetChildren().Any())
            throw new SessionSettingsException($"{ClusterSecret.Setting} is a list. Write one text, \"<new secret>, <old secret>\".");

        // Without a web side, the section may still have its options.
        section.Bind(options, binder => binder.ErrorOnUnknownConfiguration = options.GetType() != typeof(SessionsOptions));
    }

    /// <summary>
    /// Returns a warning if somebody has set an option by a key that .NET does not take for that, such as <c>AKKASESSIONS_NODES</c> with a single
    /// underscore.
    /// </summary>
    public static string? Misspelled(SessionsOptions options, IConfiguration? configuration)
    {
        var found =
            from key in configuration?.GetChildren() ?? []
            from option in options.GetType().GetProperties()
            where string.Concat(key.Key.Where(char.IsAsciiLetterOrDigit)).Equals(Name + option.Name, StringComparison.OrdinalIgnoreCase)
            select $"It has {key.Key}, and nothing reads it: write {Name}:{option.Name}, or {Name}__{option.Name} for an environment variable.";
        return found.FirstOrDefault();
    }
}
