using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Sites;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>No check compares the answers of two datasets, so a second one with the same rows needs its owner.</summary>
public sealed class TwinDatasetsTests : FolderTests
{
    [Theory]
    [InlineData("epsilon=1")]
    [InlineData("solver=sgd")]
    public async Task Job_OnASecondTableWithTheSameRows_WaitsForThatOwnerOnce(string key)
    {
        string job = $"model=softmax rounds=1 {key}";
        await using var sites = await SignTables.StartAsync(Folder);
        sites.ComparesDatasets = true;
        foreach (var (seed, name) in SignTables.Names.Index())
        {
            WriteTable($"{name}-trial.csv", seed, rows: 100);
            WriteTable($"{name}-registry.csv", name == "alice" ? seed : seed + 10, rows: 101);
        }

        var strict = new OwnerPolicy { Levels = new Dictionary<string, ProtectionLevel> { [""] = ProtectionLevel.Strict } };
        sites.StartAll(host => host with { KeepsBook = true }, strict);
        Assert.NotNull(await sites.RunAsync(1, $"dataset=trial {job}"));

        var second = sites.RunAsync(2, $"dataset=registry {job}");
        await sites.HoldAsync(2, V1.HoldKind.Approval);

        var requests = ShownRequest.In(Folder["state"], new ApprovalPlaces(Folder["state"]).All());
        var approved = Assert.Single(requests, request => request.IsPending).Approve()!.Ask;
        Assert.Contains("the same rows as alice-trial.csv", approved.Summary!.Worst.Text, StringComparison.Ordinal);
        Assert.NotNull(await second);
        Assert.NotNull(await sites.RunAsync(3, $"dataset=registry {job}"));
    }

    private void WriteTable(string name, int seed, int rows)
    {
        var random = new Random(seed);
        var lines = Enumerable.Range(0, rows).Select(row => $"{random.Next(-99, 99)},{(row % 2 == 0 ? "no" : "yes")},{random.Next()}");
        File.WriteAllLines(Folder[name], ["x,ill,lab", .. lines]);
    }
}
