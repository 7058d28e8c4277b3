using DemoFl.Cli.Tests;
using DemoFl.Cli.Tests.Hosts;
using DemoFl.Hosting.Kits;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Tests.Kits;

public sealed partial class KitTests
{
    [Fact]
    public async Task Node_WithOnlyTheKitsRoster_WarnsOfThePolicy()
    {
        using var closed = new ReservedPorts(1);
        await FoundAsync($"s1: {{host: 127.0.0.1, port: {closed[0]}}}");
        await InstallAsync("north");
        await using var console = new SharedConsole();
        string[] kit = ["--name=north", $"--keys={Folder["north", "keys"]}", $"--roster={Folder["north", "roster.txt"]}"];

        _ = console.Start(["node", .. kit, "--data=generated:train=30,test=10"]);

        await console.LineAsync("its restrictions are not applied. Set --policy as it does");
    }

    [Fact]
    public void WarningFor_RestrictionsInNodeYaml_NamesThoseThatThisNodeLacks()
    {
        Folder.Write("node.yaml", KitTemplates.Node("north") + "require-approval: true\napprove-roster: true\nmin-rows: 20\nmin-k: 4\n");
        string roster = Folder["roster.txt"];
        var bare = new UnusedKitSettings("north", new NodePolicy(2, 3), MinRows: 10);
        var full = new UnusedKitSettings("north", new NodePolicy(2, 4), MinRows: 20)
        {
            HasPolicy = true,
            RequiresApproval = true,
            ApprovesRoster = true,
        };

        Assert.Matches("--policy, --require-approval, --approve-roster, --min-rows and --min-k as", bare.WarningFor(roster)?.Text);
        Assert.Null(full.WarningFor(roster));
        Assert.Null((bare with { Name = "east" }).WarningFor(roster));
    }

    [Fact]
    public async Task Install_ChangedServerYaml_AsksForARestartOnce()
    {
        string[] install = ["kit", "install", Folder["kits", "s1.kit"], "--folder", Folder["s1"]];
        await FoundAsync();
        Assert.DoesNotMatch("Restart", (await ConsoleRun.InvokeAsync(install)).Output);
        File.WriteAllText(Federation, File.ReadAllText(Federation).Replace("port: 1", "port: 2"));
        await IssueAsync();

        Assert.Matches("Restart the server", (await ConsoleRun.InvokeAsync(install)).Output);
        Assert.DoesNotMatch("Restart", (await ConsoleRun.InvokeAsync(install)).Output);
    }
}
