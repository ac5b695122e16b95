using Microsoft.AspNetCore.Components.Server;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Akka.Sessions.Web.Circuits;

/// <summary>
/// Has Blazor Server store the state of its circuits when the host stops, so that another node goes on with their pages. By itself Blazor
/// keeps a circuit without a connection for three minutes before it stores it, and by then the process is gone.
/// </summary>
internal sealed class CircuitShutdownHandler(IHostApplicationLifetime lifetime, IOptions<CircuitOptions> options) : CircuitHandler
{
    private int _isRegistered;

    public override Task OnCircuitOpenedAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        // No earlier than SignalR, which closes its connections at the same event: what is registered last runs first.
        if (Interlocked.Exchange(ref _isRegistered, 1) == 0)
            lifetime.ApplicationStopping.Register(() => options.Value.DisconnectedCircuitRetentionPeriod = TimeSpan.Zero);
        return Task.CompletedTask;
    }
}
