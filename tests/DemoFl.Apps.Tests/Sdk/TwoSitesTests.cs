using System.Data;
using static DemoFl.Sdk.Tests.Sample;

namespace DemoFl.Sdk.Tests;

/// <summary>A service and two nodes whose policies have the floor that a kit writes.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
public sealed class TwoSitesTests : FolderTests
{
    [Fact]
    public async Task Job_WithOneKeyThereAndInEachPolicy_Runs()
    {
        const string Policy = "min-k: 3\nsubjects: [table-one]\nby-site: true\n";
        await using var service = await Service.StartAsync(Folder);
        var job = new JobOptions
        {
            ["task"] = "table-one",
            ["schema"] = Folder.Write("schema.json", """{"fields": [{"name": "x", "type": "number"}]}"""),
            ["sites"] = "ada,bob",
            ["by-site"] = true,
            ["election-window"] = TimeSpan.Zero,
            ["heartbeat"] = Timeouts.Heartbeat,
        };
        await FailureAsync(service.Client.SubmitAsync(job), "in the job and in each owner's policy");
        job["two-sites"] = true;
        int number = await service.Client.SubmitAsync(job);

        await FailureAsync(JoinAsync("ada", 60, Policy), "in the job and in each owner's policy");
        await Task.WhenAll(JoinAsync("ada", 60, $"{Policy}two-sites: true"), JoinAsync("bob", 80, $"{Policy}two-sites: true"));

        await service.Client.FollowAsync(number, null, InTime);
        var rows = (await service.Client.DownloadAsync(number)).Tables["by-site"].AsEnumerable();
        var means = rows.Where(row => row["measure"] is "x: mean").Select(row => $"{row["site"]} {row["estimate"]}");
        Assert.Equal(["ada 30", "bob 40"], means.Take(2));

        Task<FederationResult> JoinAsync(string name, int count, string policy)
        {
            var options = service.Joining;
            options.KeysFolder = Folder[name];
            options.PolicyFile = Folder.Write($"{name}.yaml", policy);
            string table = Folder.Write($"{name}.csv", $"x\n{string.Concat(Enumerable.Range(0, count).Select(row => $"{row}.5\n"))}");
            return Federation.JoinAsync(Party.FromTable(name, table), options, null, InTime);
        }
    }
}
