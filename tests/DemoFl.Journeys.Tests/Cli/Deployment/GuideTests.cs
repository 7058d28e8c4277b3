using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>Commands of the server guide that no other test runs.</summary>
public sealed partial class GuideTests : FolderTests
{
    [Fact]
    public void Page_CommandsInAContainer_AreThoseOfTheProgram()
    {
        string[] commands = [.. InContainer().Matches(Guide.Page).Select(m => m.Value.TrimEnd())];
        Assert.InRange(commands.Length, 6, int.MaxValue);
        Assert.All(commands, c =>
            Assert.Empty(
                CommandLine.Parse(c.Replace("$servers", "https://x", StringComparison.Ordinal).Split(' ')).Errors.Select(e => e.Message)
            )
        );
    }

    [Long]
    [KustomizeTheory("bash")]
    [InlineData("institution")]
    public async Task Overlay_SecretsOfTheGuide_AreThoseThatItMounts(string name)
    {
        var guide = new Guide(Folder);
        var overlay = await Overlay.RenderAsync(name);
        string block = Guide.Block($"apply -k deploy/kubernetes/overlays/{name}\n");
        await guide.TypeAsync($"touch clinic-a.key peers.yaml\n{block}");
        var volumes = overlay.Named("StatefulSet", "demofl-institution")["spec"]!["template"]!["spec"]!["volumes"]!.AsArray();
        string[] mounted =
        [
            .. volumes.Select(v => (v!["secret"]?["secretName"] ?? v["configMap"]?["name"])?.GetValue<string>()).OfType<string>(),
        ];
        string[] made = [.. Directory.EnumerateDirectories(guide.Volumes).Select(v => Path.GetFileName(v))];
        Assert.Equal(["demofl-institution-keys", "demofl-peers"], made.Intersect(mounted).Order(StringComparer.Ordinal));
    }

    [Long]
    [KustomizeTheory("bash", "openssl")]
    [InlineData("servers")]
    public async Task Overlay_KeysOfTheGuide_AreThoseThatItsServersTake(string name)
    {
        var guide = new Guide(Folder);
        var overlay = await Overlay.RenderAsync(name);
        await guide.TypeAsync(
            $"demofl keys ca --name my-federation --out ca\n{Guide.Block($"apply -k deploy/kubernetes/overlays/{name}\n")}"
        );
        Assert.Contains(
            "https://demofl-server-2.demofl-server:7071",
            File.ReadAllText(Path.Combine(guide.Volumes, "demofl-servers", "servers.yaml")),
            StringComparison.Ordinal
        );

        const string Place = "=/run/demofl-keys/$(POD_NAME)";
        var arguments = overlay.Named("StatefulSet", "demofl-server")["spec"]!["template"]!["spec"]!["containers"]![0]!["args"]!
            .AsArray()
            .Select(a => a!.GetValue<string>());
        string[] endings =
        [
            .. arguments
                .Where(a => a.Contains(Place, StringComparison.Ordinal))
                .Select(a => a.Split(Place)[1])
                .Order(StringComparer.Ordinal),
        ];
        Assert.Equal(["-tls.crt", "-tls.key", ".key", ".token"], endings);
        Assert.All(endings, e =>
            Assert.All(Enumerable.Range(0, 3), i => Assert.True(File.Exists(Folder["server", $"demofl-server-{i}{e}"]), e))
        );
    }

    [Long]
    [SchemaTheory]
    [InlineData("PrometheusRule")]
    public async Task Alerts_AsTheGuideAppliesThem_AreAnObjectOfTheOperator(string kind)
    {
        var guide = new Guide(Folder);
        await guide.TypeAsync(Guide.Block(kind));
        string applied = File.ReadAllText(Path.Combine(guide.Volumes, "applied.yaml"));
        Assert.Contains("alert: DemoflDown", applied, StringComparison.Ordinal);
        Assert.Equal("1 objects, 0 problems", await Schemas.CheckAsync(applied).SucceededAsync());
    }

    /// <summary>Matches a command up to a redirection, backtick or comment.</summary>
    [GeneratedRegex("(?<=(-- |docker exec -i demofl-server )demofl )[^<`#\n]+")]
    private static partial Regex InContainer();
}
