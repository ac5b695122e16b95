using System.Diagnostics;
using System.Xml.Linq;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace Akka.Sessions.Web.Tests.Deploy;

/// <summary>What can be said of <c>deploy/compose</c> without Docker.</summary>
public sealed class ComposeTests
{
    private static readonly Dictionary<string, Service> Services = Read();

    [Fact]
    public void The_shops_find_each_other_by_the_name_of_their_service_and_keep_their_carts_together()
    {
        var shop = Services["shop"];

        Assert.Equal("shop", shop.Environment["AkkaSessions__Nodes"]);
        Assert.Equal("3", shop.Deploy["replicas"]);
        Assert.Equal($"kept:{shop.Environment["Node__Keep"]}", Assert.Single(shop.Volumes));
        // A container that is called like the service would find only itself.
        Assert.Null(shop.Hostname);
    }

    [Fact]
    public void The_shops_do_not_start_without_a_secret_from_the_environment() =>
        Assert.StartsWith("${SHOP_SECRET:?", Services["shop"].Environment["AkkaSessions__Secret"], StringComparison.Ordinal);

    // Nobody else has it, so a registry that is asked for it finds nothing.
    [Fact]
    public void The_image_is_built_here()
    {
        Assert.NotNull(Services["shop"].Build);
        Assert.Equal("never", Services["shop"].PullPolicy);
    }

    [Fact]
    public void Packages_are_restored_before_the_sources_are_there_which_change_more_often()
    {
        var file = Pages.Read("deploy", "compose", "Dockerfile");
        var before = file[..file.IndexOf("RUN dotnet restore", StringComparison.Ordinal)];

        Assert.All(ProjectsOf(Pages.PathOf("samples", "Shop", "Shop.csproj")), project => Assert.Contains(project, before, StringComparison.Ordinal));
    }

    [Fact]
    public void Only_what_is_listed_is_sent_to_Docker_and_that_is_there()
    {
        var lines = Pages.Read(".dockerignore").Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => line[0] != '#').ToArray();

        Assert.Equal("*", lines[0]);
        Assert.All(lines[1..], line => Assert.NotEmpty(Directory.GetFileSystemEntries(Pages.PathOf(), line.TrimStart('!'))));
    }

    [DebianFact("haproxy", "haproxy")]
    public async Task HAProxy_accepts_its_file_which_names_the_shops()
    {
        var file = Pages.PathOf("deploy", "compose", "haproxy.cfg");
        var start = new ProcessStartInfo(Debian.Find("haproxy")!, ["-c", "-f", file]) { UseShellExecute = false, RedirectStandardError = true };
        using var haproxy = Process.Start(start)!;
        var errors = await haproxy.StandardError.ReadToEndAsync();
        await haproxy.WaitForExitAsync();

        Assert.True(haproxy.ExitCode == 0, errors);
        Assert.Contains($" {Assert.Single(Services["balancer"].DependsOn)}:8080\n", File.ReadAllText(file), StringComparison.Ordinal);
    }

    /// <summary>The project and all that it refers to, from the root of the repository.</summary>
    private static HashSet<string> ProjectsOf(string project)
    {
        var references = XDocument.Load(project).Descendants("ProjectReference").Select(reference => reference.Attribute("Include")!.Value);
        var folder = Path.GetDirectoryName(project)!;
        return
        [
            Path.GetRelativePath(Pages.PathOf(), project),
            .. references.SelectMany(reference => ProjectsOf(Path.GetFullPath(reference, folder))),
        ];
    }

    private static Dictionary<string, Service> Read()
    {
        var parser = new MergingParser(new Parser(new StringReader(Pages.Read("deploy", "compose", "compose.yaml"))));
        return new DeserializerBuilder().IgnoreUnmatchedProperties().Build().Deserialize<Compose>(parser).Services;
    }

    private sealed class Compose
    {
        [YamlMember(Alias = "services")]
        public Dictionary<string, Service> Services { get; init; } = [];
    }

    private sealed class Service
    {
        [YamlMember(Alias = "build")]
        public Dictionary<string, string>? Build { get; init; }

        [YamlMember(Alias = "deploy")]
        public Dictionary<string, string> Deploy { get; init; } = [];

        [YamlMember(Alias = "pull_policy")]
        public string? PullPolicy { get; init; }

        [YamlMember(Alias = "hostname")]
        public string? Hostname { get; init; }

        [YamlMember(Alias = "environment")]
        public Dictionary<string, string> Environment { get; init; } = [];

        [YamlMember(Alias = "volumes")]
        public List<string> Volumes { get; init; } = [];

        [YamlMember(Alias = "depends_on")]
        public List<string> DependsOn { get; init; } = [];
    }
}
