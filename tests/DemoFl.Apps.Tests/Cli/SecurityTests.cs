using System.Diagnostics;

namespace DemoFl.Cli.Tests;

/// <summary>The bill of materials lists what the lock files do.</summary>
public sealed class SecurityTests
{
    [Slow]
    [UnixFact]
    public async Task Sbom_OfThisRepository_IsCycloneDxOfEveryLockedPackage()
    {
        var start = new ProcessStartInfo(Path.Combine(Repository.Root, "scripts", "sbom")) { RedirectStandardOutput = true };
        start.Environment["SOURCE_DATE_EPOCH"] = "1000000000";
        using var script = Process.Start(start)!;
        var bill = JsonNode.Parse(await script.StandardOutput.ReadToEndAsync())!;
        await script.WaitForExitAsync();
        Assert.Equal(0, script.ExitCode);
        Assert.Equal(("CycloneDX", "1.6", 1), ((string)bill["bomFormat"]!, (string)bill["specVersion"]!, (int)bill["version"]!));
        Assert.Equal("2001-09-09T01:46:40Z", (string)bill["metadata"]!["timestamp"]!);

        var components = bill["components"]!.AsArray();
        Assert.All(components, c =>
        {
            Assert.Equal("library", (string)c!["type"]!);
            Assert.Equal($"pkg:nuget/{c["name"]}@{c["version"]}", (string)c["purl"]!);
        });
        Assert.Equal(Locked("DemoFl.Cli"), NamesOf("required"));
        Assert.Equal(Locked("*").Except(Locked("DemoFl.Cli")), NamesOf("excluded"));

        var licenses = components.ToDictionary(c => (string)c!["name"]!, c => (string)c!["licenses"]![0]!["expression"]!);
        Assert.All(licenses.Values, Assert.NotEmpty);
        Assert.Equal("BSD-3-Clause", licenses["Google.Protobuf"]);
        Assert.Equal("MIT", licenses["Nethereum.EVM"]); // Its package has only a licence file.

        string[] known = [(string)bill["metadata"]!["component"]!["bom-ref"]!, .. components.Select(c => (string)c!["bom-ref"]!)];
        var dependencies = bill["dependencies"]!.AsArray();
        Assert.Equal(known, dependencies.Select(d => (string)d!["ref"]!));
        Assert.All(dependencies.SelectMany(d => d!["dependsOn"]!.AsArray()), needed => Assert.Contains((string)needed!, known));

        IEnumerable<string> NamesOf(string scope) => components.Where(c => (string)c!["scope"]! == scope).Select(c => (string)c!["name"]!);
    }

    /// <summary>The packages that the lock files of some projects name, sorted.</summary>
    private static string[] Locked(string projects) =>
    [
        .. Directory.EnumerateDirectories(Path.Combine(Repository.Root, "src"), projects, SearchOption.AllDirectories).Select(d => Path.Combine(d, "packages.lock.json")).Where(File.Exists)
            .SelectMany(f => JsonNode.Parse(File.ReadAllText(f))!["dependencies"]!.AsObject()).SelectMany(framework => framework.Value!.AsObject())
            .Where(p => (string)p.Value!["type"]! != "Project").Select(p => p.Key).Distinct().Order(StringComparer.Ordinal),
    ];
}
