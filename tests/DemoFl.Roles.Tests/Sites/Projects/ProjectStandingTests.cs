using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using DemoFl.Cli.Commands.Job;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Cli.Tests;
using DemoFl.Node.Standby;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>The states of a project and of its questions, as owners and analysts read them.</summary>
[Slow]
public sealed class ProjectStandingTests
{
    [Fact]
    public async Task Proposal_StoppedByItsAnalyst_IsWithdrawnForTheOwner()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ProposeAsync();
        await Polling.UntilAsync(() => service.Pending.Length == 3);

        await JobCommand.Create().RunAsync(["stop", "1", .. service.Connection]);
        await Polling.UntilAsync(() => service.Pending is []);

        var listed = await NodeProjectCommand.Create().FactsAsync("--state", service.Folder["north"]);
        Assert.Equal("withdrawn", (string?)listed["projects"]![0]!["state"]);
    }

    [Fact]
    public async Task Site_PausedAndResumed_ShowsThatToTheAnalyst()
    {
        const string Paused = "unavailable: its owner has paused the node";
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.EndOfAsync(1);
        var controls = new NodeControls(service.Folder["north"], "north");

        controls.Pause();
        await service.UntilStandingAsync("north", standing => $"{standing["state"]}: {standing["reason"]}" == Paused);
        controls.Resume();
        await service.UntilStandingAsync("north", standing => (string?)standing["state"] == "approved");
    }

    [Fact]
    public async Task Report_ADecisionWithinOneTickOfTheFileSystem_ShowsIt()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ProposeAsync();
        await service.UntilWaitingAsync(1, "east, north, south (it waits");
        var request = Assert.Single(service.RequestsAt("north"));
        string folder = request.Place.Folder;
        var written = Directory.GetLastWriteTimeUtc(folder);
        var reports = new ProjectReports(service.Folder["north"], "north", new FakeTimeProvider(written));
        Assert.Equal(ProjectState.Pending, Assert.Single(reports.All).State);

        request.Deny(note: "");
        Directory.SetLastWriteTimeUtc(folder, written);

        Assert.Equal(ProjectState.Denied, Assert.Single(reports.All).State);
    }

    [Fact]
    public async Task Report_ARequestThatCouldNotBeReadOnce_IsReadAgain()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ProposeAsync();
        await service.UntilWaitingAsync(1, "east, north, south (it waits");
        var request = Assert.Single(service.RequestsAt("north"));
        string file = Path.Combine(request.Place.Folder, $"{request.Ask.Id}.json");
        byte[] content = File.ReadAllBytes(file);
        var reports = new ProjectReports(service.Folder["north"], "north", new FakeTimeProvider(DateTimeOffset.UtcNow.AddHours(1)));

        File.WriteAllText(file, "{");
        Assert.Empty(reports.All);
        File.WriteAllBytes(file, content);

        Assert.Equal(ProjectState.Pending, Assert.Single(reports.All).State);
    }

    [Fact]
    public async Task Narrow_ToALastDayInThePast_SaysThatThisEndsTheProject()
    {
        const string Words = "has passed, so your node ends the project's running jobs";
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();

        Assert.Contains(Words, await NarrowAsync("2020-01-01"), StringComparison.Ordinal);
        Assert.DoesNotContain(Words, await NarrowAsync("2998-01-01"), StringComparison.Ordinal);

        async Task<string> NarrowAsync(string ends)
        {
            string[] line = ["node", "project", "trial", $"--set=ends={ends}", "--state", service.Folder["north"]];
            var (_, _, error) = await ConsoleRun.InvokeAsync(line);
            return error;
        }
    }

    [Fact]
    public async Task Request_TheTablesPathIsRelative_HasTheNumberThatTheNodeAnnounces()
    {
        await using var service = await TrialProject.StartAsync(hasRelativePaths: true);
        await service.ProposeAsync();
        await service.UntilWaitingAsync(1, "east, north, south (it waits");

        Assert.All(service.Pending, request => Assert.Equal(1, request.Number));
        var numbers = JsonNode.Parse(File.ReadAllText(service.Folder["north", "request-numbers.json"]))!;
        Assert.Single(numbers.AsObject());
    }

    [Fact]
    public async Task Question_ItsSitesSettleWithoutOne_NoMessageSpeaksOfAPlanOrOfAllSites()
    {
        string[] keys = ["task=table-one", "columns=dose", "settle-after=1s"];
        await using var service = await TrialProject.StartAsync(sites: 4);
        await service.ApproveAsync("min-sites=3");
        await service.AskAsync(keys);
        File.WriteAllLines(service.Folder["west.csv"], File.ReadAllLines(service.Folder["west.csv"])[..6]);

        uint job = await service.SubmitAsync(keys);
        string wait = await service.UntilWaitingAsync(job, "it waits for its owner's approval");

        // Another site may have filed a request too, but the job learns of its decision only in the next round.
        var request = service.Pending.First(shown =>
            wait.Contains(Path.GetFileNameWithoutExtension(shown.Place.Name), StringComparison.Ordinal)
        );
        string[] line = ["approve", $"{request.Number}", "--show", "--state", request.StateFolder];
        var (_, shown, _) = await ConsoleRun.InvokeAsync(line);
        request.Deny(note: "");
        string all = $"{wait}\n{shown}\n{(await service.EndOfAsync(job)).Reason}";

        Assert.False(Regex.IsMatch(all, @"\bplan\b|all 4 sites"), all);
        Assert.Contains("3 sites get exact totals", shown.ReplaceLineEndings(" "), StringComparison.Ordinal);
    }
}
