using System.Text.Json.Nodes;
using DemoFl.Cli.Commands;
using DemoFl.Consent;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Sites.Tests.Projects;

namespace DemoFl.Sites.Tests.Training;

/// <summary>The findings of training and trees wait for the owner whom they concern, and ordinary jobs have none.</summary>
[Slow]
public sealed class TrainingFindingTests
{
    private const string Revoked = "its owner has withdrawn an approval that the job needs; its owner can approve it with `demofl approve";

    private const string WaitsAgain = "north (it waits for its owner's approval, which she has revoked";

    [Theory]
    [InlineData("solver=lbfgs")]
    [InlineData("task=trees")]
    public async Task Rows_OnePatientFewer_WaitForThatOwnerOnce(string work)
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, allowsTrees: work == "task=trees");
        await sites.TrainAsync("stay", work);
        sites.Write("north", sites.RowsAt("north")[1..]);
        sites.AcceptsFindings = true;

        await sites.TrainAsync("stay", work);

        var (site, text) = Assert.Single(sites.Findings);
        Assert.Equal("north", site);
        Assert.Contains("Your rows differ in one person from those of job 1", text, StringComparison.Ordinal);
        Assert.DoesNotContain("Unchanged", text, StringComparison.Ordinal);
        await sites.TrainAsync("stay", work, "seed=2");
        Assert.Empty(sites.Findings);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Trees_OnRowsCloseToAQueryWhoseApprovalIsRevoked_WaitAgain(bool hasFewerColumns)
    {
        await using var service = await TrialProject.StartAsync(policy: new OwnerPolicy { Subjects = ["regression", "trees"] });
        string[] keys = ["project=none", $"schema={service.Folder["schema.json"]}", "sites=east,north,south"];
        string[] trees = [.. keys, "task=trees", "rounds=1"];
        await service.AskAsync([.. keys, "task=regression", "columns=dose"]);
        service.CorrectOnePatient();
        var first = service.EndOfAsync(await service.SubmitAsync(trees));
        await Polling.UntilAsync(() => ApproveAll(service.Pending) && first.IsCompleted);
        var finding = FindingAt(service, "north");
        Assert.Equal("trees on nearly the same rows as an earlier answer", finding.Ask.Title);

        Assert.True(finding.Decide(RequestState.Pending));
        if (hasFewerColumns)
        {
            string schema = File.ReadAllText(service.Folder["schema.json"]);
            service.Folder.Write("schema.json", schema.Replace("\"age\",", "\"age\", \"exclude\": true,", StringComparison.Ordinal));
        }

        uint later = await service.SubmitAsync(trees);
        var waiting = service.UntilWaitingAsync(later, WaitsAgain);
        await Polling.UntilAsync(() => ApproveAll(JobRequestsOf(service)) && waiting.IsCompleted);
        await waiting;
        Assert.Equal(finding.Ask.Id, Assert.Single(service.Pending).Approve()!.Ask.Id);
        await service.ResultAsync(later);

        static bool ApproveAll(ShownRequest[] requests) => Array.TrueForAll(requests, request => request.Approve() is not null);
    }

    [Fact]
    public async Task Rows_ReorderedOrManyMoreOrForAnotherTarget_AskNothing()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1);
        await sites.TrainAsync("stay");
        sites.Write("east", [.. sites.RowsAt("east").Reverse()]);
        sites.Write("north", [.. sites.RowsAt("north"), .. Enumerable.Range(0, 12).Select(_ => sites.Row(died: false))]);

        Assert.NotNull(await sites.TrainAsync("stay"));
        sites.Write("south", sites.RowsAt("south")[1..]);
        Assert.NotNull(await sites.TrainAsync("died"));
    }

    [Fact]
    public async Task Rows_AFilterKeepsOnePatientMore_Wait()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1);
        sites.Write("north", [.. sites.RowsAt("north"), sites.Row(died: false, lab: 20.01)]);
        await sites.TrainAsync("stay", "where=lab <= 20");

        Assert.Null(await sites.TrainAsync("stay", "where=lab <= 20.015"));
        Assert.Equal("north", Assert.Single(sites.Findings).Site);
    }

    [Theory]
    [InlineData("solver=lbfgs")]
    [InlineData("task=trees")]
    public async Task RareClass_IsJudgedByItsTotal(string work)
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, deaths: 30, allowsTrees: work == "task=trees");
        sites.Write("north", sites.RowsAt("north")[28..]);
        Assert.NotNull(await sites.TrainAsync("died", work));

        Array.ForEach(["east", "south"], site => sites.Write(site, sites.RowsAt(site)[80..]));
        sites.Write("north", sites.RowsAt("north")[..^80]);

        Assert.Null(await sites.TrainAsync("died", work));
        Assert.Contains("'yes' in 'died', and all sites together have fewer than 10", sites.Findings[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RareClass_ItsOtherPersonsCanBeLostWithTheirGroup_WaitsBeforeAnyIsLost()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, deaths: 0, sites: 6);
        sites.Write("east", [.. Enumerable.Range(0, 200).Select(row => sites.Row(died: row % 2 == 0))]);
        sites.Write("north", [.. Enumerable.Range(0, 200).Select(row => sites.Row(died: row < 7))]);

        Assert.NotNull(await sites.TrainAsync("died", "solver=sgd", "rounds=2", "on-party-lost=wait"));
        Assert.Null(await sites.TrainAsync("died", "solver=sgd", "rounds=2"));

        Assert.Contains("'yes' in 'died', and the other sites of a round may have none", sites.Findings[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_AtLevelStrict_DescribesThePreparationOfThatLevel()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1);

        await sites.SubmitAsync("died");

        await Polling.UntilAsync(() => sites.Service.Pending is not []);
        string reveals = string.Join('\n', sites.Service.Pending[0].Ask.Job!.Reveals);
        Assert.Contains("the number of persons in each class", reveals, StringComparison.Ordinal);
        Assert.DoesNotContain("but allows them", reveals, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Continue_OneOwnerDecidesLast_NoRoundIsSummedWithoutHerSite()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, sites: 4);
        var service = sites.Service;
        uint job = await sites.SubmitAsync("died", "solver=sgd", "rounds=3", "on-party-lost=continue");
        await ApproveJobAsync(service, owners: 4);

        Array.ForEach(service.Pending[..3], request => request.Approve());
        await service.UntilWaitingAsync(job, "the owners' decisions; west (it waits for its owner's approval");
        service.Pending.Single().Approve();

        List<string> lines = [];
        Assert.Equal(V1.JobState.Succeeded, (await service.EndOfAsync(job, lines.Add)).State);
        Assert.Equal([4], lines.Select(PartiesSummedIn).OfType<int>().Distinct());
    }

    [Theory]
    [InlineData(4)]
    [InlineData(6)]
    public async Task Sites_OneOwnerDeniesFirst_TheJobFailsAndTheOthersNeedNotDecide(int before)
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, sites: before);
        var service = sites.Service;
        await sites.TrainAsync("died", "solver=sgd", "rounds=1");
        string[] rest = service.Sites[1..];
        uint job = await sites.SubmitAsync("died", "solver=sgd", "rounds=1", $"parties={rest.Length}", $"sites={string.Join(',', rest)}");
        await ApproveJobAsync(service, rest.Length);

        service.Pending[0].Deny("Not with these sites.");

        await service.FailureAsync(job, "its owner has denied the job, with the note \"Not with these sites.\"");
        await Polling.UntilAsync(() => service.Pending is []);
    }

    [Fact]
    public async Task Sites_DeniedAfterTrainingWithAnySitesHasBegun_TheJobWaitsForTheOtherGroup()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, sites: 6);
        var service = sites.Service;
        await sites.TrainAsync("died", "solver=sgd", "rounds=1", "parties=5", $"sites={string.Join(',', service.Sites[..5])}");
        sites.AcceptsFindings = true;
        uint job = await StartEndlessAsync(sites, "sites=any");
        var controls = Array.ConvertAll(service.Sites, site => new NodeControls(service.Folder[site], site));
        Array.ForEach(controls, node => node.Pause());
        await service.UntilWaitingAsync(job, "paused");

        Assert.True(FindingAt(service, service.Sites[0]).Decide(RequestState.Denied));
        controls[0].Resume();

        Assert.Contains("paused", await service.UntilWaitingAsync(job, "its owner has denied the job"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sites", 0)]
    [InlineData("sites", 1)]
    [InlineData("rows", 1)]
    public async Task Change_ItsApprovalIsRevokedInTraining_StopsThatJobAndLaterOnes(string changed, int earlierJobs)
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, sites: changed == "sites" ? 4 : 3);
        var service = sites.Service;
        await sites.TrainAsync("died", "solver=sgd", "rounds=1", "parties=3", "sites=north,east,south");
        sites.Write("north", sites.RowsAt("north")[(changed == "rows" ? 1 : 0)..]);
        sites.AcceptsFindings = true;
        if (earlierJobs > 0)
        {
            await sites.TrainAsync("died", "solver=sgd", "rounds=1");
        }

        uint job = await StartEndlessAsync(sites);

        Assert.True(FindingAt(service, "north").Decide(RequestState.Pending));

        await service.FailureAsync(job, Revoked);
        uint later = await sites.SubmitAsync("died", "solver=sgd", "rounds=1");
        await Polling.UntilAsync(() => JobRequestsOf(service).Length == service.Sites.Length);
        if (changed == "rows")
        {
            var request = service.RequestsAt("north").Single(shown => shown is { IsPending: true, Ask.Kind: AskKind.Job }).Request;
            Assert.Contains(request.Sections, section => section is { Ask.Kind: AskKind.Question, State: RequestState.Pending });
            return;
        }

        Array.ForEach(JobRequestsOf(service), request => request.Approve());
        await service.UntilWaitingAsync(later, WaitsAgain);
        Assert.Equal(0, (int)(await service.Client.ShowAsync(later)).RoundsCommitted);
        Assert.Equal(AskKind.Question, Assert.Single(service.Pending).Approve()!.Ask.Kind);
        await service.ResultAsync(later);
    }

    [Fact]
    public async Task Continue_AnEarlierJobsApprovalIsRevoked_NoRoundIsSummedWithoutHerSite()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, sites: 4);
        sites.AcceptsFindings = true;
        await sites.TrainAsync("died", "solver=sgd", "rounds=1", "on-party-lost=continue");
        sites.AcceptsFindings = false;
        uint job = await StartEndlessAsync(sites, "on-party-lost=continue");

        Assert.True(FindingAt(sites.Service, "north").Decide(RequestState.Pending));

        await sites.Service.FailureAsync(job, Revoked);
        List<string> lines = [];
        await sites.Service.EndOfAsync(job, lines.Add);
        Assert.Equal([4], lines.Select(PartiesSummedIn).OfType<int>().Distinct());
    }

    [Theory]
    [InlineData(AskKind.Filter)]
    [InlineData(AskKind.Reading)]
    public async Task FilterOrReading_AnEarlierJobsApprovalIsRevoked_StopsTheAnswers(string kind)
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1);
        var service = sites.Service;
        await sites.TrainAsync("died", "solver=sgd", "rounds=1");
        string schema = await File.ReadAllTextAsync(service.Folder["died.json"]);
        string changed = schema.Replace("\"number\"", "\"number\", \"missingValues\": [\"97\"]", StringComparison.Ordinal);
        string key = kind == AskKind.Filter ? "where=lab <= 20" : $"schema={service.Folder.Write("changed.json", changed)}";
        uint earlier = await sites.SubmitAsync("died", "solver=sgd", "rounds=1", key);
        var end = service.EndOfAsync(earlier);
        await Polling.UntilAsync(() => sites.Decide() && end.IsCompleted);
        uint job = await StartEndlessAsync(sites, key);

        Assert.True(FindingAt(service, "north", kind).Decide(RequestState.Pending));

        await service.FailureAsync(job, Revoked);
    }

    [Fact]
    public async Task Sites_TheirApprovalIsRevokedWhileTheNodeIsDown_AnswersOnlyAfterAnotherApproval()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, sites: 4);
        var service = sites.Service;
        await sites.TrainAsync("died", "solver=sgd", "rounds=1", "parties=3", "sites=north,east,south");
        sites.AcceptsFindings = true;
        uint job = await StartEndlessAsync(sites);

        await service.RestartAsync("north", () => Assert.True(FindingAt(service, "north").Decide(RequestState.Pending)));

        await service.FailureAsync(job, Revoked);
        int committed = (int)(await service.EndOfAsync(job)).RoundsCommitted;
        await sites.JobCommandAsync("resume", $"{job}");
        await UntilSumsAsync(sites, job, sums: committed + 3);
    }

    [Fact]
    public async Task Continue_OneOwnerDenies_TheJobDoesNotGoOnWithoutHerSite()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, sites: 4);
        var service = sites.Service;
        uint job = await sites.SubmitAsync("died", "solver=sgd", "rounds=3", "on-party-lost=continue");
        await ApproveJobAsync(service, owners: 4);

        service.Pending[0].Deny("");
        Array.ForEach(service.Pending, request => request.Approve());

        await service.FailureAsync(job, "Its owner has denied that");
    }

    [Theory]
    [InlineData("where=lab <= 20", "You have denied its filter")]
    [InlineData("on-party-lost=continue", "An earlier denial may stop it")]
    public async Task Request_AnEarlierDenialStillStopsTheJob_SaysSoWithItsId(string key, string words)
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1, sites: 4);
        var service = sites.Service;
        uint first = await sites.SubmitAsync("died", "solver=sgd", "rounds=1", key);
        await ApproveJobAsync(service, owners: 4);
        var denied = service.RequestsAt("north").Single(request => request.IsPending).Deny("")!;
        await sites.JobCommandAsync("stop", $"{first}");
        await service.EndOfAsync(first);

        await sites.SubmitAsync("died", "solver=sgd", "rounds=2", key);

        await Polling.UntilAsync(() => JobRequestsOf(service).Length == 4);
        var text = TextAt("north");
        Assert.StartsWith(words, text.LineOf("Also").Text, StringComparison.Ordinal);
        Assert.Contains(text.Details.SelectMany(part => part.Lines), line => line.Contains(denied.Ask.Id, StringComparison.Ordinal));
        Assert.DoesNotContain(words, TextAt("east").LineOf("Also").Text, StringComparison.Ordinal);

        RequestText TextAt(string site) =>
            RepeatedRequest.WithWhole(service.RequestsAt(site).Single(request => request is { IsPending: true, Ask.Kind: AskKind.Job }));
    }

    [Fact]
    public async Task Outlier_InAnInput_WaitsForThatOwner()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1);
        sites.Write("north", [.. sites.RowsAt("north"), sites.Row(died: false, lab: 5000)]);

        Assert.Null(await sites.TrainAsync("died"));
        Assert.Contains("the extreme value 5000 in 'lab'", Assert.Single(sites.Findings).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RunningJob_GoesOnAfterAnAddition_AndStopsAfterAWithdrawal()
    {
        await using var sites = await DiagnosisOwners.StartAsync(seed: 1);
        uint job = await sites.SubmitAsync("died", "solver=sgd", "rounds=100000", "evaluate=false", "on-party-lost=wait");
        string book = sites.Service.Folder["north.csv.book"];
        int lines = 0;
        var end = sites.Service.EndOfAsync(job, _ => Interlocked.Increment(ref lines));
        await Polling.UntilAsync(() => sites.Decide() && File.Exists(TrainedRows.PathOf(book)));

        sites.Write("north", [.. sites.RowsAt("north"), sites.Row(died: false)]);
        int before = lines;
        await Polling.UntilAsync(() => end.IsCompleted || lines > before + 40);
        Assert.False(end.IsCompleted);
        sites.Write("north", sites.RowsAt("north")[1..]);

        await sites.Service.FailureAsync(job, "its dataset no longer has all rows that the job has read");
        await sites.JobCommandAsync("resume", $"{job}");
        await Polling.UntilAsync(() => !sites.Decide());
        Assert.Contains("from those of job 1", Assert.Single(sites.Findings).Text, StringComparison.Ordinal);
        Assert.Single(TrainedRows.Read(book));
    }

    /// <summary>Null unless a line of a job's log is that of a committed round.</summary>
    private static int? PartiesSummedIn(string line)
    {
        var entry = JsonNode.Parse(line)!;
        return (string?)entry["event"] == "round" ? (int)entry["intersection"]! : null;
    }

    private static ShownRequest[] JobRequestsOf(HostedFederation service) =>
        Array.FindAll(service.Pending, request => request.Ask.Kind == AskKind.Job);

    private static FiledSection FindingAt(HostedFederation service, string site, string kind = AskKind.Question)
    {
        var sections = service.RequestsAt(site).SelectMany(request => request.Request.Sections);
        return sections.Single(section => section.Ask.Kind == kind);
    }

    /// <summary>Submits training that does not end, and lets the owners decide until it is well past its preparation.</summary>
    private static async Task<uint> StartEndlessAsync(DiagnosisOwners sites, params string[] keys)
    {
        uint job = await sites.SubmitAsync("died", ["solver=sgd", "rounds=100000", "evaluate=false", .. keys]);
        await UntilSumsAsync(sites, job, sums: 10);
        return job;
    }

    /// <summary>Lets the owners decide until a job has more than so many sums.</summary>
    private static async Task UntilSumsAsync(DiagnosisOwners sites, uint job, int sums)
    {
        int seen = 0;
        _ = sites.Service.EndOfAsync(job, line => Interlocked.Add(ref seen, PartiesSummedIn(line) is null ? 0 : 1));
        await Polling.UntilAsync(() => sites.Decide() && seen > sums);
    }

    /// <summary>Approves each owner's request for the job, and waits until each is asked about a finding of its first round.</summary>
    private static async Task ApproveJobAsync(HostedFederation service, int owners)
    {
        await Polling.UntilAsync(() => service.Pending.Length == owners);
        Array.ForEach(service.Pending, request => request.Approve());
        await Polling.UntilAsync(() => service.Pending.Length == owners);
    }
}
