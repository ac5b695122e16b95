using Microsoft.Extensions.Logging.Console;

namespace Shop;

/// <summary>One line for each thing that happens to the node; nothing for each request.</summary>
internal static class ShopLogging
{
    public static void AddShopConsole(this ILoggingBuilder logging)
    {
        logging.ClearProviders();
        logging.AddSimpleConsole(console =>
        {
            console.SingleLine = true;
            console.TimestampFormat = "HH:mm:ss.fff ";
            console.ColorBehavior = Console.IsOutputRedirected ? LoggerColorBehavior.Disabled : LoggerColorBehavior.Enabled;
        });
        logging.AddFilter("Microsoft.AspNetCore", LogLevel.Warning);

        // Of Akka.NET only what it decides about the cluster. Its remoting warns several times a second while a node is dead or cut off;
        // the sessions say once who cannot be reached.
        logging.AddFilter("Akka", LogLevel.Warning);
        logging.AddFilter("Akka.Event", LogLevel.Error);
        logging.AddFilter("Akka.Remote", LogLevel.Error);
        logging.AddFilter("Akka.Sessions", LogLevel.Information);

        // It warns that keys are stored unencrypted; here they are in memory, and encrypted in the folder.
        logging.AddFilter("Microsoft.AspNetCore.DataProtection", LogLevel.Error);

        // A balancer asks several times a second; the sessions log when the answer changes.
        logging.AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None);

        // A start that failed is reported in one sentence by Program, not also as a stack trace by the host.
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
    }
}
