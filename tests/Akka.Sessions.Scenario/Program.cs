using System.Runtime.InteropServices;
using Akka.Sessions.Scenario;
using Shop.Cluster.Terminal;

using var interrupted = new CancellationTokenSource();
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
using var termination = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
Screen.Prepare();
return await ShopScenario.PlayAsync(interrupted.Token);

// The nodes are stopped before this process ends.
void Interrupt(PosixSignalContext signal)
{
    signal.Cancel = true;
    interrupted.Cancel();
}
