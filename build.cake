// dotnet tool restore
// dotnet cake --target=Test       what README.md calls `dotnet test Sessions.sln`
// dotnet cake --target=Pack       the packages, in artifacts/package/release, as `dotnet pack` does
// dotnet cake --target=Bench      all of benchmarks/README.md, some minutes
// dotnet cake --target=Explore    the tests that draw from a seed, with a fresh one; otherwise everyone draws the same

var target = Argument("target", "Test");

Task("Clean")
    .Does(() => CleanDirectory("./artifacts"));

Task("Build")
    .Does(() => DotNetBuild("./Sessions.sln"));

Task("Test")
    .Does(() => DotNetTest("./Sessions.sln"));

Task("Explore")
    .Does(() =>
    {
        var seed = Random.Shared.Next(1, 1_000_000_000).ToString(System.Globalization.CultureInfo.InvariantCulture);
        foreach (var project in new[] { "Akka.Sessions.Tests", "Akka.Sessions.Simulation" })
        {
            DotNetTest($"./tests/{project}", new DotNetTestSettings
            {
                Configuration = "Release",
                Filter = "FullyQualifiedName!~A_seed_plays",
                EnvironmentVariables =
                {
                    ["SESSIONS_SEED"] = seed, ["HOSTILE_SEED"] = seed, ["SIMULATION_FIRST"] = seed,
                },
            });
        }
    });

Task("Bench")
    .Does(() => DotNetRun("./benchmarks/Akka.Sessions.Benchmarks", new ProcessArgumentBuilder(),
        new DotNetRunSettings { Configuration = "Release" }));

Task("Pack")
    .Does(() =>
    {
        // Packages of an earlier version are not to be published again.
        CleanDirectory("./artifacts/package/release");
        DotNetPack("./Sessions.sln", new DotNetPackSettings { Configuration = "Release" });
    });

RunTarget(target);
