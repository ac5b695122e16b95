using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Sessions.Web.Tests.Fakes;

namespace Akka.Sessions.Web.Tests.Deploy;

/// <summary>
/// A balancer that runs with a file of <c>deploy/</c> as it stands there, with the lines that end TLS, but for the addresses and the
/// timeout. It ends with the test, and nothing else does.
/// </summary>
internal sealed class Balancer : IAsyncDisposable
{
    private const string Host = "127.0.0.1";

    private readonly Process _process;
    private readonly Folder _folder;
    private readonly ConcurrentQueue<string> _output = new();

    private Balancer(ProcessStartInfo start, Folder folder)
    {
        _folder = folder;
        start.UseShellExecute = false;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        start.WorkingDirectory = folder.Path;
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => _output.Enqueue(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => _output.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public Uri Address => new($"http://{Host}:{_folder.Port}");

    public Uri SecureAddress => new($"https://{Host}:{_folder.SecurePort}");

    public static Task<Balancer> HaProxyAsync(IEnumerable<Uri> nodes) => HaProxyAsync(nodes, silence: 30);

    /// <param name="nodes">Where they listen.</param>
    /// <param name="silence">After so many seconds a check fails.</param>
    public static Task<Balancer> HaProxyAsync(IEnumerable<Uri> nodes, int silence)
    {
        var folder = new Folder();
        var file = folder.Write("haproxy.cfg", Read(nodes, "haproxy", "haproxy.cfg")
            .With("timeout check 1s\n", string.Create(CultureInfo.InvariantCulture, $"timeout check {silence}s\n"))
            .With("bind :80\n", $"bind {Host}:{folder.Port}\n")
            .With("# bind :443 ssl crt /etc/haproxy/site.pem", $"bind {Host}:{folder.SecurePort} ssl crt {folder.Certificate}"));
        return StartAsync(new(Debian.Find("haproxy")!, ["-db", "-f", file]), folder);
    }

    /// <summary>Beside another site that is the default one, as Debian's is where nobody has removed it.</summary>
    public static Task<Balancer> NginxAsync(IEnumerable<Uri> nodes)
    {
        var folder = new Folder();
        var file = folder.Write("akka-sessions.conf", Read(nodes, "nginx", "akka-sessions.conf")
            .With("listen 80;", $"listen {Host}:{folder.Port};")
            .With("listen [::]:80;", "")
            .With("# listen 443 ssl;", $"listen {Host}:{folder.SecurePort} ssl;")
            .With("# ssl_certificate     /etc/nginx/site.pem;", $"ssl_certificate {folder.Certificate};")
            .With("# ssl_certificate_key /etc/nginx/site.key;", $"ssl_certificate_key {folder.Certificate};"));
        var temporary = string.Concat(
            new[] { "client_body", "proxy", "fastcgi", "uwsgi", "scgi" }.Select(kind => $"{kind}_temp_path {kind};\n"));
        var main = folder.Write("nginx.conf", $$"""
            pid nginx.pid;
            events {}
            http {
              access_log off;
              {{temporary}}
              include {{file}};
              server { listen {{Host}}:{{folder.Port}} default_server; server_name _; return 404; }
            }
            """);
        return StartAsync(
            new(Debian.Find("nginx")!, ["-p", folder.Path, "-c", main, "-e", "stderr", "-g", "daemon off; master_process off;"]), folder);
    }

    public Browser Visit() => new(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false }, Address);

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited) _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
        _folder.Delete();
    }

    private static async Task<Balancer> StartAsync(ProcessStartInfo start, Folder folder)
    {
        var balancer = new Balancer(start, folder);
        await Eventually.TrueAsync(() => balancer._process.HasExited || IsOpen(folder.Port), () => string.Join('\n', balancer._output));
        Assert.False(balancer._process.HasExited, string.Join('\n', balancer._output));
        return balancer;
    }

    private static string Read(IEnumerable<Uri> nodes, params string[] path)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root!.FullName, "Sessions.sln"))) root = root.Parent;
        var config = File.ReadAllText(Path.Combine([root.FullName, "deploy", .. path]));
        var number = 0;
        foreach (var node in nodes)
        {
            number++;
            config = config.Replace(
                string.Create(CultureInfo.InvariantCulture, $"10.0.0.{number}:8080"), node.Authority, StringComparison.Ordinal);
        }

        Assert.DoesNotContain("10.0.0.", config, StringComparison.Ordinal);
        // On a machine that has no time for them the nodes are slow to answer, and are not to be taken for dead.
        return config
            .Replace("timeout connect 1s\n", "timeout connect 30s\n", StringComparison.Ordinal)
            .Replace("proxy_connect_timeout 1s;", "proxy_connect_timeout 30s;", StringComparison.Ordinal);
    }

    private static bool IsOpen(int port)
    {
        using var client = new TcpClient();
        try
        {
            client.Connect(IPAddress.Loopback, port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>Where it keeps its files, and the ports that it listens on.</summary>
    private sealed class Folder
    {
        private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-sessions-");

        public Folder()
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
                .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
            Certificate = Write("site.pem", $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        }

        public string Path => _folder.FullName;

        public string Certificate { get; }

        public int Port { get; } = FreePorts.FindOne();

        public int SecurePort { get; } = FreePorts.FindOne();

        public string Write(string name, string text)
        {
            var path = System.IO.Path.Combine(Path, name);
            File.WriteAllText(path, text);
            return path;
        }

        public void Delete() => _folder.Delete(recursive: true);
    }
}

/// <summary>A file with a line that is another one here.</summary>
file static class Changed
{
    public static string With(this string config, string line, string other)
    {
        Assert.Contains(line, config, StringComparison.Ordinal);
        return config.Replace(line, other, StringComparison.Ordinal);
    }
}
