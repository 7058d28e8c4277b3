using DemoFl.Jobs;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>A site whose node runs while the others are offline.</summary>
[Slow]
public sealed class LoneSiteTests
{
    [Fact]
    public async Task Node_WhileTwoPlansWait_ReviewsEachOnce()
    {
        await using var service = await TrialProject.StartAsync(sites: 0);
        uint first = await SubmitPlanAsync(service, "age");
        uint second = await SubmitPlanAsync(service, "dose");
        await service.UntilWaitingAsync(second, "0 of 3 parties joined");

        _ = service.Start("east");
        await service.UntilAsync(presence => presence.HoldsOf(second) is [{ Hold.Kind: HoldKind.Approval }]);
        var requests = service.RequestsAt("east");
        Assert.Equal(2, requests.Length);

        // A second review would find other rows, and ask the owner again.
        string table = service.Folder["east.csv"];
        var written = File.GetLastWriteTimeUtc(table);
        File.AppendAllLines($"{table}.new", [.. File.ReadAllLines(table), "40,1,no"]);
        File.SetLastWriteTimeUtc($"{table}.new", written);
        File.Move($"{table}.new", table, overwrite: true);
        Array.ForEach(requests, request => request.Approve());

        await service.UntilWaitingAsync(first, "1 of 3 parties joined");
    }

    private static async Task<uint> SubmitPlanAsync(HostedFederation service, string column)
    {
        string plan = $$"""
            task: study
            purpose: Describe {{column}}
            schema: schema.json
            sites: [east, north, south]
            questions:
              baseline: {task: table-one, columns: [{{column}}]}
            """;
        service.Folder.Write($"{column}.yaml", plan);
        var job = await service.Client.SubmitAsync(JobFile.Read(service.Folder[$"{column}.yaml"], []), column);
        return job.Number;
    }
}
