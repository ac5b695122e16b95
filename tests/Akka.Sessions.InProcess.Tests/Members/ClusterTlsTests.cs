using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Event;
using Akka.Sessions.InProcess.Tests.Cluster;
using Microsoft.Extensions.Logging;

namespace Akka.Sessions.InProcess.Tests.Members;

/// <summary><c>tls.conf</c> as it stands, with certificates that the test makes.</summary>
public sealed class ClusterTlsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-sessions-tls-").FullName;
    private readonly int _port = FreePorts.FindOne();

    [Fact]
    public async Task Nodes_of_one_authority_make_a_cluster_and_one_of_another_is_not_let_in()
    {
        using var ours = NewAuthority("ours");
        using var theirs = NewAuthority("theirs");
        var log = new RecordedLog();
        var first = Start(_port, ours, "first", log);
        await Eventually.HoldsAsync("a cluster", () => Akka.Cluster.Cluster.Get(first).IsUp);
        var second = Start(0, ours, "second", new());
        await Eventually.HoldsAsync("two members", () => Akka.Cluster.Cluster.Get(first).State.Members.Count == 2);

        var stranger = Start(0, ours, "stranger", new(), signer: theirs);
        await Eventually.HoldsAsync("the stranger refused", () => log.Says("its certificate \"CN=stranger\" is not valid"));

        Assert.Equal(2, Akka.Cluster.Cluster.Get(first).State.Members.Count);
        await Task.WhenAll(first.Terminate(), second.Terminate(), stranger.Terminate());
    }

    [Fact]
    public async Task Who_only_looks_whether_a_node_is_there_alarms_nobody()
    {
        using var ours = NewAuthority("ours");
        var log = new RecordedLog();
        var node = Start(_port, ours, "node", log);
        var refusals = 0;
        var listener = node.ActorOf(Props.Create(() => new Listener(() => Interlocked.Increment(ref refusals))));
        node.EventStream.Subscribe(listener, typeof(Warning));

        await Eventually.HoldsAsync("several refusals", async () =>
        {
            using var visitor = new TcpClient();
            await visitor.ConnectAsync("127.0.0.1", _port);
            return Volatile.Read(ref refusals) >= 3;
        });
        node.Log.Warning("The last line.");
        await Eventually.HoldsAsync("all that was logged", () => log.Says("The last line."));

        Assert.DoesNotContain(log.Lines, line => line.Contains("TLS handshake", StringComparison.Ordinal));
        await node.Terminate();
    }

    [Fact]
    public void An_authority_that_cannot_be_read_is_named_at_the_start()
    {
        using var ours = NewAuthority("ours");

        var refused = Assert.Throws<SessionSettingsException>(
            () => Start(0, ours, "node", new(), "akka.sessions.certificate-authority = \"/nowhere/ca.crt\""));

        Assert.Contains("akka.sessions.certificate-authority is \"/nowhere/ca.crt\"", refused.Message, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private ActorSystem Start(
        int port, X509Certificate2 authority, string name, RecordedLog log, string hocon = "", X509Certificate2? signer = null)
    {
        var (trusted, own) = (Path.Combine(_folder, $"{name}.ca.crt"), Path.Combine(_folder, $"{name}.pfx"));
        File.WriteAllText(trusted, authority.ExportCertificatePem());
        File.WriteAllBytes(own, CertificateOf(name, signer ?? authority));
        var options = new SessionsOptions
        {
            HoconFile = Path.Combine(Path.GetDirectoryName(HoconFiles.Tests)!, "tls.conf"),
            Hocon = $$"""
                akka.logger-startup-timeout = 2m
                akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}}, ssl.certificate.path = "{{own}}" }
                akka.cluster { seed-nodes = ["akka.ssl.tcp://sessions@127.0.0.1:{{_port}}"], periodic-tasks-initial-delay = 100ms }
                akka.sessions.certificate-authority = "{{trusted}}"
                {{hocon}}
                """,
        };
        var loggers = LoggerFactory.Create(logging => logging.AddProvider(log));
        return SystemFactory.Create(options.SystemName, NodeConfig.Read(options, AppContext.BaseDirectory), loggers);
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(Action onRefusal) =>
            Receive<Warning>(warning => $"{warning.Message}".Contains("TLS handshake", StringComparison.Ordinal), _ => onRefusal());
    }

    private static X509Certificate2 NewAuthority(string name)
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        var now = TimeProvider.System.GetUtcNow();
        return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }

    private static byte[] CertificateOf(string name, X509Certificate2 authority)
    {
        using var key = RSA.Create(2048);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")], false));
        using var signed = request.Create(
            authority, new DateTimeOffset(authority.NotBefore), new DateTimeOffset(authority.NotAfter), RandomNumberGenerator.GetBytes(8));
        using var whole = signed.CopyWithPrivateKey(key);
        return whole.Export(X509ContentType.Pkcs12, "");
    }
}
