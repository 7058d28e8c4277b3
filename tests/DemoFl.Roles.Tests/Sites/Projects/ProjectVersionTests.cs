using System.Text.Json.Nodes;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Cli.Tests;
using DemoFl.Consent;
using DemoFl.Hosting;
using DemoFl.Hosting.Remote;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>A project is one grant, whatever its versions. The service and its nodes are real.</summary>
[Slow]
public sealed class ProjectVersionTests
{
    private static readonly string[] Ages = ["task=table-one", "columns=age"];
    private static readonly string[] Doses = ["task=table-one", "columns=dose"];

    [Fact]
    public async Task Version_RemovesAnAnalyst_NoRetryLetsHimAskAgain()
    {
        await using var service = await TrialProject.StartAsync();
        var removed = await service.AddUserAsync("bob", "analyst");
        var kept = await service.AddUserAsync("ada", "analyst");
        await service.ApproveAsync("analysts=admin,ada,bob");
        uint question = await service.SubmitAsync(Ages);
        await service.ResultAsync(question);
        await service.ApproveAsync("analysts=admin,ada");
        await service.EndOfAsync(question + 1);

        var refusal = await Assert.ThrowsAsync<CliException>(() => removed.RetryAsync(1));
        await service.FailureAsync((await removed.RetryAsync(question)).Number, "'bob' is not among the project's analysts");
        uint repeated = (await kept.RetryAsync(question)).Number;
        await service.ResultAsync(repeated);

        Assert.Contains("Only its analysts or an administrator can propose", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<CliException>(() => removed.ShowAsync(repeated));
        Assert.Equal(question + 1, (await ServiceProject.FindAsync(kept, "trial")).Project.Entry.Number);
        Assert.All((await ServiceProject.FindAsync(kept, "1")).Project.Entry.Sites, site =>
            Assert.Equal("replaced", ServiceProject.StateAt(site))
        );
        await AssertUndecidableAsync(service, "You have since approved another version", "--revoke");

        await kept.RetryAsync(1);
        await service.PendingAsync(service.Sites.Length);
    }

    [Fact]
    public async Task Version_ChangesTheCohort_EndsTheJobsOfTheEarlierOne()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.EndOfAsync(1);
        await service.ApproveAsync("where=age >= 40");

        await service.FailureAsync(await service.SubmitAsync([.. Ages, "project=1"]), "its owner has approved another version");
    }

    [Fact]
    public async Task Project_Ended_FailsItsWaitingQuestionAndOpensOnlyByANewProposal()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.AskAsync(Doses);
        uint waiting = await service.SubmitAsync([.. Doses, "where=age != 55"]);
        await service.UntilWaitingAsync(waiting, "north (it waits for its owner's approval");

        await service.StewardAsync("north", "--end");

        await service.FailureAsync(waiting, "its owner has ended the project");
        await Polling.UntilAsync(() => service.Pending is []);
        await AssertUndecidableAsync(service, "You have ended this project");
        await AssertUndecidableAsync(service, "You have ended this project", "--revoke");

        await service.UntilStandingAsync("north", standing => (string?)standing["state"] == "ended");
        await service.ProposeAsync();
        var request = Assert.Single(await service.PendingAsync(1));
        Assert.Contains("You have ended this project", request.Text.LineOf("Changed").Text, StringComparison.Ordinal);
        request.Approve();
        await service.AskAsync(Ages);
    }

    [Fact]
    public async Task Steward_ChangesTheTermsByName_ChangesEveryVersionAndIsLoggedTruly()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.ProposeAsync("max-questions=300");
        await service.PendingAsync(service.Sites.Length);

        foreach (string columns in (string[])["age", "age,dose", "age,died"])
        {
            await service.StewardAsync("north", "--set", $"columns={columns}");
        }

        var versions = StewardedProject.In(service.RequestsAt("north"));
        Assert.Equal(["age,died", "age,died"], versions.Select(version => string.Join(',', version.Project.Scope.Columns)));
        await Polling.UntilAsync(() => Directory.GetFiles(service.Folder["north", "decisions"]) is []);
        var (_, log, _) = await ConsoleRun.InvokeAsync(["node", "log", "--json", "--state", service.Folder["north"]]);
        var lines = log.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!);
        var decisions = lines.Where(line => line["by"] is not null).Select(line => $"{line["outcome"]}");
        Assert.Equal(["approved", "narrowed", "widened", "changed"], decisions);
    }

    [Fact]
    public async Task Steward_SetsThePresentLimitByName_HoldsAWaitingVersionToIt()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("max-questions=20");
        await service.ProposeAsync("max-questions=300");
        await service.PendingAsync(service.Sites.Length);

        await service.StewardAsync("north", "--set", "max-questions=20");

        Assert.Equal([20, 20], StewardedProject.In(service.RequestsAt("north")).Select(version => version.Project.Scope.Limits.Questions));
    }

    [Fact]
    public async Task Steward_SetsALimitAboveAWaitingVersions_IsToldOfThatRequest()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("max-questions=300");
        await service.ProposeAsync("max-questions=20");
        await service.PendingAsync(service.Sites.Length);
        string[] narrow = ["node", "project", "trial", "--set", "max-questions=100", "--state", service.Folder["north"]];

        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(narrow);

        Assert.Contains("The approved version has these terms now, but the one in request", error, StringComparison.Ordinal);
        Assert.Equal(2, exitCode);
    }

    [Fact]
    public async Task Version_StillWaitsWhenALaterOneIsApproved_SaysThatItWouldReplaceIt()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ProposeAsync("max-questions=300");
        await service.PendingAsync(service.Sites.Length);
        string earlier = service.RequestsAt("north").Single().Ask.Id;
        await service.ProposeAsync("max-questions=20");
        await service.PendingAsync(2 * service.Sites.Length);

        service.RequestsAt("north").Single(request => request.Ask.Id != earlier).Approve();

        await Polling.UntilAsync(() => service.Pending.SelectMany(request => request.Ask.Details).Any(SaysSo));

        static bool SaysSo(string line) => line.Contains("Approving it replaces the earlier version", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Version_DeniedBeforeItWasReplaced_RunsNoJob()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.EndOfAsync(1);
        service.RequestsAt("north").Single().Decide(RequestState.Denied);
        await service.ApproveAsync("max-questions=300");

        await service.FailureAsync(await service.SubmitAsync([.. Ages, "project=1"]), "its owner has denied");
    }

    [Fact]
    public async Task Proposal_ThatOneOwnerHasDenied_KeepsItsName()
    {
        await using var service = await TrialProject.StartAsync();
        var removed = await service.AddUserAsync("bob", "analyst");
        await service.ApproveAsync("analysts=admin,bob");
        await service.EndOfAsync(1);
        await service.ProposeAsync("analysts=admin");
        var requests = await service.PendingAsync(service.Sites.Length);
        requests[0].Decide(RequestState.Denied);
        Array.ForEach(requests[1..], request => request.Approve());
        await service.FailureAsync(2, "its owner has denied");

        var refusal = await Assert.ThrowsAsync<CliException>(() => removed.RetryAsync(1));

        Assert.Contains("Only its analysts or an administrator can propose", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task AssertUndecidableAsync(HostedFederation service, string words, params string[] options)
    {
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(["approve", "1", .. options, "--state", service.Folder["north"]]);
        Assert.Contains(words, error, StringComparison.Ordinal);
        Assert.Equal(2, exitCode);
    }
}
