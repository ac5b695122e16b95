using Akka.Sessions.Web.Tests.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace Akka.Sessions.Web.Tests.Deploy;

/// <summary>What OpenTelemetry's exporter prints for Prometheus when everything that a dashboard shows has happened once.</summary>
internal static class PrintedMetrics
{
    // As Prometheus 3 asks.
    private const string Accepted =
        "application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.6,application/openmetrics-text;version=0.0.1;q=0.5,"
        + "text/plain;version=1.0.0;escaping=allow-utf-8;q=0.4,text/plain;version=0.0.4;q=0.3,*/*;q=0.2";

    public static async Task<string[]> OfTwoNodesAsync()
    {
        using var provider = Sdk.CreateMeterProviderBuilder()
            .AddMeter("Akka.Sessions", "Akka.Sessions.Web").AddPrometheusExporter().Build();
        await using var cluster = await WebCluster.StartAsync(
            2, ServeAsync, services: services => services.AddSingleton(provider), endpoints: app => app.MapPrometheusScrapingEndpoint("/metrics"));
        using var known = cluster.Visit();
        using var forger = cluster.Visit();
        await known.GetAsync(cluster.At(0, "/"));
        await known.GetAsync(cluster.At(1, "/end-meanwhile"));
        await forger.With(AkkaSessionsOptions.DefaultCookieName, "no-id").GetAsync(cluster.At(0, "/too-much"));
        using var prometheus = new HttpClient();
        prometheus.DefaultRequestHeaders.Add("Accept", Accepted);
        var printed = await prometheus.GetStringAsync(cluster.At(0, "/metrics"));
        return [.. printed.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => line[0] != '#')];
    }

    private static async Task ServeAsync(HttpContext http)
    {
        http.Session.SetString("page", http.Request.Path);
        if (http.Request.Path == "/too-much") Assert.Throws<SessionLimitException>(() => http.Session.SetString(new('x', 100_000), ""));
        // What is written into a session that has ended cannot be committed.
        if (http.Request.Path == "/end-meanwhile")
            Assert.True(await http.RequestServices.GetRequiredService<ISessionManager>().EndAsync(http.Session.Id));
    }
}
