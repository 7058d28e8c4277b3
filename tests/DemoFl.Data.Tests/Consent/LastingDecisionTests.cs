using System.Text.Json.Nodes;
using DemoFl.Cli.Commands;
using DemoFl.Cli.Commands.Job;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Cli.Tests;
using DemoFl.Sites.Tests.Projects;

namespace DemoFl.Consent.Tests;

/// <summary>A steward's decisions outlive their requests, and she can see their effect. The service and its nodes are real.</summary>
[Slow]
public sealed class LastingDecisionTests
{
    private static readonly string[] Ages = ["task=table-one", "columns=age"];
    private static readonly string[] Doses = ["task=table-one", "columns=dose"];
    private static readonly string[] Curves = ["task=survival", "formula=Surv(age, died) ~ 1", "exact-curves=true"];

    [Fact]
    public async Task Project_ProposedAgainAndApproved_KeepsHerNarrowingAndHerDenial()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("risk=medium");
        await service.StewardAsync("north", "--set", "columns=age,died", "--set", "risk=low");
        uint denied = await service.SubmitAsync(Curves);
        await service.UntilWaitingAsync(denied, "north (it waits for its owner's approval");
        Assert.Single(service.Pending).Deny("No curves.");
        await service.FailureAsync(denied, "its owner has denied the question");

        await service.ProposeAsync("risk=medium", "max-questions=300");
        await Polling.UntilAsync(() => service.Pending.Length == 3);
        string screen = ScreenOf(Assert.Single(service.RequestsAt("north"), request => request.IsPending));
        Array.ForEach(service.Pending, request => request.Approve());

        Assert.Contains("columns: age, died", screen, StringComparison.Ordinal);
        Assert.Contains("limit on questions: 300", screen, StringComparison.Ordinal);
        await service.FailureAsync(await service.SubmitAsync(Doses), "the project does not have the column 'dose' here");
        await service.FailureAsync(await service.SubmitAsync(Curves), "its owner has denied the question, with the note \"No curves.\"");
        await service.AskAsync(Ages);
    }

    [Fact]
    public async Task Question_DeniedAndWrittenAnotherWay_WaitsForHer()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync("risk=medium");
        await service.StewardAsync("north", "--set", "risk=low");
        await service.UntilWaitingAsync(await service.SubmitAsync(Curves), "north (it waits for its owner's approval");
        Assert.Single(service.Pending).Deny("No curves.");
        await service.StewardAsync("north", "--set", "risk=medium");

        uint again = await service.SubmitAsync("task=survival", "formula=Surv(age,died)~1");

        await service.UntilWaitingAsync(again, "north (it waits for its owner's approval");
        Assert.Contains("denied a request with a similar question", ScreenOf(Assert.Single(service.Pending)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Job_StoppedWhileItsRequestWaits_WithdrawsAllItsSections()
    {
        await using var service = await TrialProject.StartAsync();
        uint job = await SubmitWithFiguresAsync(service);

        await JobCommand.Create().RunAsync(["stop", $"{job}", .. service.Connection]);

        await Polling.UntilAsync(() => service.Pending is []);
        var sections = service.RequestsAt("north").SelectMany(request => request.Request.Sections);
        var withdrawn = sections.Where(section => section.State == RequestState.Withdrawn).Select(section => section.Ask.Kind);
        Assert.Equal([AskKind.Figures, AskKind.Plan], withdrawn.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Project_EndedByHer_IsLoggedAsEnded()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();

        await service.StewardAsync("north", "--end");

        await Polling.UntilAsync(() => Directory.GetFiles(service.Folder["north", "decisions"]) is []);
        var files = Directory.GetFiles(service.Folder["north", OwnerFolder.Root], "*.jsonl", SearchOption.AllDirectories);
        string log = string.Concat(files.Select(ReadShared));
        Assert.Contains("\"ended\"", log, StringComparison.Ordinal);
        Assert.DoesNotContain("denied", log, StringComparison.Ordinal);
        await service.FailureAsync(await service.SubmitAsync(Ages), "ended");
    }

    [Theory]
    [InlineData("*.project")]
    [InlineData("other.json")]
    public async Task Decision_Damaged_IsNamedToTheAnalystInPlaceOfTheTable(string pattern)
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.EndOfAsync(1);
        string folder = service.Folder["north.csv.book.requests"];
        File.Copy(Directory.GetFiles(folder, "*.json")[0], Path.Combine(folder, "other.json"));
        string file = Assert.Single(Directory.GetFiles(folder, pattern));
        await File.WriteAllTextAsync(file, "{");

        await service.UntilWaitingAsync(await service.SubmitAsync(Ages), "north (refused: it cannot read one of its owner's decisions");
    }

    [Fact]
    public async Task Question_RefusedByHerLimit_IsListedForHerAlone()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.StewardAsync("north", "--set", "max-questions=1");
        await service.AskAsync(Ages);

        await service.FailureAsync(await service.SubmitAsync(Doses), "limit on questions");

        var (output, _) = await NodeProjectCommand.Create().RunAsync("--state", service.Folder["north"]);
        Assert.Matches("table-one dose.*limit on questions", output);
        Assert.Single(await RefusalsAtAsync("north"));
        Assert.Empty(await RefusalsAtAsync("south"));

        async Task<JsonArray> RefusalsAtAsync(string site) =>
            (await NodeProjectCommand.Create().FactsAsync("--state", service.Folder[site]))["projects"]![0]!["refusals"]!.AsArray();
    }

    [Theory]
    [InlineData("table-one", true)]
    [InlineData("functions", false)]
    public async Task Project_AsksForATaskOutsideHerSubjects_ItsRequestSaysSo(string subject, bool isRefused)
    {
        await using var service = await TrialProject.StartAsync(policy: new OwnerPolicy { Subjects = [subject] });

        await service.ProposeAsync("work=functions");

        await Polling.UntilAsync(() => service.Pending.Length == 3);
        Assert.Equal(isRefused, ScreenOf(service.Pending[0]).Contains("policy refuses", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Figures_DeniedWhileTheQuestionIsApproved_TheJobFinishesWithoutThem()
    {
        await using var service = await TrialProject.StartAsync();
        uint job = await SubmitWithFiguresAsync(service);
        var sections = Assert.Single(service.RequestsAt("north"), request => request.IsPending).Request.Sections;
        Assert.Equal([AskKind.Plan, AskKind.Figures], sections.Select(section => section.Ask.Kind));

        await ApproveCommand.Create().RunAsync(sections[1].Ask.Id, "--deny", "--state", service.Folder["north"]);
        Array.ForEach(service.Pending, request => request.Approve());

        Assert.Contains("no figures of single sites", await service.ResultAsync(job), StringComparison.Ordinal);
        Assert.Equal(RequestState.Denied, sections[1].Place.Approvals.StateOf(sections[1].Ask.Id));
    }

    /// <summary>A question that asks every owner for her own figures, and north also for a filter that leaves out one person.</summary>
    private static async Task<uint> SubmitWithFiguresAsync(HostedFederation service)
    {
        await service.ApproveAsync();
        await service.AskAsync(Doses);
        uint job = await service.SubmitAsync([.. Doses, "where=age != 55", "by-site=true"]);
        await Polling.UntilAsync(() => service.Pending.Length == 3);
        return job;
    }

    private static string ScreenOf(ShownRequest request) => string.Join('\n', request.Text.Summary.Select(line => line.Text));

    private static string ReadShared(string path)
    {
        using var reader = new StreamReader(File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
        return reader.ReadToEnd();
    }
}
