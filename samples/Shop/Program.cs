using Akka.Sessions.Web;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.RateLimiting;
using Shop;
using Shop.Api;
using Shop.Pages;

try
{
    var builder = WebApplication.CreateBuilder(args);
    builder.Logging.AddShopConsole();
    builder.AddShopTelemetry();

    var node = builder.Configuration.GetSection(NodeOptions.Section).Get<NodeOptions>() ?? new();
    builder.Services.AddSingleton(node);
    builder.Services.AddSingleton<Layout>();
    builder.Services.AddSingleton<CartChanges>();

    builder.Services.AddAkkaSessions(sessions =>
    {
        sessions.HoconFile = node.HoconPath(sessions.Nodes);
        sessions.Hocon = node.OwnHocon(sessions.SystemName);
        // A cart line that could not be replicated is not answered as if it had been: the client asks again.
        sessions.OnMissedCommit = MissedCommitPolicy.ServiceUnavailable;
    });
    // Who signed in at one node is signed in at all: the browser carries a key that all can read, and the sessions hold the ticket.
    // With AkkaSessions:Folder, the keys and the sessions outlive all nodes.
    builder.Services.AddDataProtection().SetApplicationName("shop").PersistKeysToAkkaSessions();

    builder.Services.AddAuthentication(CookieAuthenticationDefaults.AuthenticationScheme)
        .AddCookie(cookie => cookie.LoginPath = AccountRoutes.Path);
    builder.Services.AddAuthorization();
    builder.Services.AddAkkaSessionTickets();
    builder.Services.AddRateLimiter(limits => limits.AddConcurrencyLimiter(PageRoutes.OpenCarts, carts => carts.PermitLimit = 1000));

    var app = builder.Build();
    if (node.StopWithInput) StopWithInput.Register(app.Lifetime);
    app.UseRateLimiter();
    app.UseAkkaSessions();
    app.MapPages();
    app.MapAccount();
    app.MapCartApi(node);
    app.MapSessionApi(node);
    app.MapHealth();
    app.MapAkkaSessions(configure: page => page.OpenInDevelopment = true);
    await app.RunAsync();
    return 0;
}
catch (OperationCanceledException)
{
    // It was told to stop before it had started.
    return 0;
}
catch (Exception e)
{
    await Console.Error.WriteLineAsync($"The shop cannot start: {StartFailure.Explain(e)}");
    return 1;
}
