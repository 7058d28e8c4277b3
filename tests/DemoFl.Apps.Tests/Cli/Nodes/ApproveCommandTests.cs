using System.Runtime.Versioning;
using System.Threading.Channels;
using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Diagnostics;
using DemoFl.Privacy;
using DemoFl.Sites;
using DemoFl.Tables;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>An owner hears of every kind of request, and decides on it in one place.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ApproveCommandTests : FolderTests
{
    private static readonly Ask Plan = new("plan", "terms", "$(touch pwned); \u001b[2J") { Details = ["It reveals one row."] };

    private readonly Channel<string> _said = Channel.CreateUnbounded<string>();
    private readonly FakeTimeProvider _clock = new();

    private string State => Directory.CreateDirectory(Folder["state"]).FullName;

    [Theory]
    [InlineData("1 --show --wait 10m")]
    [InlineData("--wait 10m")]
    public async Task Approve_WaitBeforeTheNodeStarts_ShowsTheRequestUndecided(string line)
    {
        var waiting = ApproveCommand.Create().FactsAsync([.. line.Split(' '), "--state", Folder["state"]]);
        SourceOf("t.csv").Approvals.Submit(Plan);

        var shown = Assert.Single((await waiting.WaitAsync(Started.Patience))["requests"]!.AsArray());
        Assert.Equal("pending", shown!.AsObject().Text("state"));
    }

    [Theory]
    [InlineData("1 --wait 1ms", "--wait would decide on a request that you have not read. Add --show, and decide afterwards.")]
    [InlineData("1 --show --wait 1ms", "There is no request 1")]
    public Task Approve_WaitToDecideOrInVain_IsRefused(string line, string message) =>
        ApproveCommand.Create().RefusesAsync([.. line.Split(' '), "--state", State], ExitCode.Usage, message);

    [Fact]
    public async Task NodeApprove_APlan_IsNotListedButCanBeNamed()
    {
        SourceOf("t.csv").Approvals.Submit(Plan);

        var (listed, _) = await ApproveCommand.ForJobs().RunAsync("--state", State);
        var (decided, _) = await ApproveCommand.ForJobs().RunAsync("1", "--state", State);

        Assert.Contains("`demofl approve` also lists", listed, StringComparison.Ordinal);
        Assert.Contains("a plan is approved", decided, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Show_JobThatRepeatsAnApprovedOne_HasOnlyTheDifferences()
    {
        var jobs = ConsentPlace.OfJobs(State, "alice").Approvals;
        var summary = new RequestSummary(new(Risk.Medium, "No noise.", "Trust them."), "All persons", ["age"], Also: "Only adults.");
        var first = new JobRequest("01", "run", 1, "", "training", "ana", "Ages", "", ["age"], ["where=age > 17"], ["The model."]);
        jobs.Submit(Ask.OfJob(first with { Summary = summary }));
        await ApproveAsync("01");
        var second = first with { Id = "02", Job = 2, Settings = [], Summary = summary with { Persons = "More persons", Also = "" } };
        jobs.Submit(Ask.OfJob(second));
        jobs.Submit(Ask.OfJob(second with { Id = "03", Job = 3, Author = "bea" }));

        var (repeated, _) = await ApproveCommand.Create().RunAsync("02", "--show", "--state", State);
        var (ofOtherAuthor, _) = await ApproveCommand.Create().RunAsync("03", "--show", "--state", State);

        string[] differences = ["MEDIUM", "No noise.", "More persons", "No longer: Only adults.", "No longer: settings: where=age > 17"];
        Assert.All(differences, words => Assert.Contains(words, repeated, StringComparison.Ordinal));
        Assert.Contains("Unchanged since you approved job 1.", repeated, StringComparison.Ordinal);
        Assert.DoesNotMatch("Trust them|The model|Ages", repeated);
        Assert.Matches("(?s)Ages.*Trust them.*The model", ofOtherAuthor);
        Assert.Contains("Trust them", $"{Assert.Single(await ApproveAsync("02", "--show"))["summary"]}", StringComparison.Ordinal);
        var onPage = Cli.OwnerPage.RequestView.Of(ShownRequest.In(State, new ApprovalPlaces(State).All())[1], withDetails: true).Text;
        Assert.DoesNotContain(onPage.Summary, line => line.Label == "Advice");
        Assert.Contains("Advice: Trust them.", onPage.Details.SelectMany(section => section.Lines));
    }

    [Fact]
    public async Task Approve_EveryKindOfRequest_IsListedApprovedDeniedAndRevoked()
    {
        var source = SourceOf("t.csv");
        source.Approvals.Submit(Plan);
        OwnerFiles.Beside(source.Book).Submit(Ask.OfCohort("where: age > 50\n"));
        ConsentPlace.OfJobs(State, "alice").Approvals.Submit(Ask.OfJob(new("0123", "run", 1, "", "training", "ana", "", "", [], [], [])));

        var listed = await ApproveAsync();
        Assert.Equal(["cohort", "job", "plan"], listed.Select(request => request.Text("kind")).Order());
        Assert.Equal(2, (await ApproveAsync(source.Path)).Length);
        (string[] Flags, string State)[] steps =
        [
            (["--show"], "pending"),
            ([], "approved"),
            (["--revoke"], "pending"),
            (["--deny"], "denied"),
        ];
        foreach (var (id, (flags, state)) in listed.SelectMany(_ => steps, (request, step) => (request.Text("id"), step)))
        {
            await ApproveAsync([id, .. flags]);
            Assert.Equal(state, Assert.Single(await ApproveAsync(id, "--show")).Text("state"));
        }

        Assert.Equal(RequestState.Denied, source.Approvals.Submit(Plan));
        var (shown, _) = await ApproveCommand.Create().RunAsync(Plan.Id, "--show", "--state", State);
        Assert.Contains("It reveals one row.", shown, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', shown);
    }

    [Fact]
    public async Task Approve_OneRequestForTwoDatasets_NeedsTheTable()
    {
        OwnerTableSource[] sources = [SourceOf("a.csv"), SourceOf("b.csv")];
        Array.ForEach(sources, source => source.Approvals.Submit(Plan));

        await ApproveCommand
            .Create()
            .RefusesAsync([Plan.Id, "--state", State], ExitCode.Usage, "is for both", "Choose a dataset with --table");
        await ApproveAsync(Plan.Id, "--table", sources[1].Path);
        Assert.Equal([RequestState.Pending, RequestState.Approved], sources.Select(source => source.Approvals.Submit(Plan)));
    }

    [Fact]
    public async Task List_TableOfAnotherStateFolder_GivesNoNumberOfItsOwn()
    {
        var source = SourceOf("t.csv");
        source.Approvals.Submit(Plan);

        var (own, _) = await ApproveCommand.Create().RunAsync(source.Path, "--state", State);
        var (other, _) = await ApproveCommand.Create().RunAsync(source.Path, "--state", Folder.Path);

        Assert.StartsWith($"Request 1 for {source.Path}", own, StringComparison.Ordinal);
        Assert.StartsWith($"{source.Path}: a plan is pending", other, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Approve_RequestChangedAfterItWasShown_DecidesNothing()
    {
        var source = SourceOf("t.csv");
        source.Approvals.Submit(Plan);
        Assert.Equal(1, Assert.Single(await ApproveAsync()).Number("number"));
        source.Approvals.Submit(Plan with { Version = "2" });

        foreach (string name in (string[])["1", Plan.Id])
        {
            await ApproveCommand.Create().RefusesAsync([name, "--state", State], ExitCode.Usage, "has changed or ended since it was shown");
        }

        Assert.False(source.Approvals.Decide(Plan, RequestState.Approved));
        Assert.Equal("pending", Assert.Single(await ApproveAsync("2", "--show")).Text("state"));
        Assert.Equal("approved", Assert.Single(await ApproveAsync(Plan.Id)).Text("state"));
        source.Approvals.RemoveAll();
        source.Approvals.Submit(Plan with { Terms = "other" });
        Assert.Equal(3, Assert.Single(await ApproveAsync()).Number("number"));
    }

    [Theory]
    [InlineData("keys: state")]
    [InlineData("keys: other\nstate: state")]
    public async Task Deny_WithConfigAndNote_TellsTheAnalyst(string folders)
    {
        var source = SourceOf("t.csv");
        source.Approvals.Submit(Plan);
        string config = Folder.Write("node.yaml", $"name: north\ndata: t.csv\n{folders}\n");

        await ApproveCommand.Create().RunAsync("1", "--config", config, "--deny", "--note", "Too narrow.");
        Assert.EndsWith("denied the question, with the note \"Too narrow.\"", Refusal(), StringComparison.Ordinal);
        await ApproveAsync("1", "--deny");
        Assert.EndsWith("denied the question", Refusal(), StringComparison.Ordinal);

        string Refusal() => Assert.Throws<NoAnswerException>(() => source.Consent.RequireQuestion(Plan, "a rule")).Message;
    }

    [Theory]
    [InlineData("describe", "--out", true)]
    [InlineData("check", "--schema", true)]
    [InlineData("check --no-accept", "--schema", false)]
    public async Task Data_DraftedOrChecked_AcceptsTheReadings(string command, string option, bool isAccepted)
    {
        var source = SourceOf("t.csv");
        string path = Folder.Write("s.json", """{"fields": [{"name": "age", "type": "integer", "missingValues": ["45"]}]}""");
        AcceptedReadings.Add(source, TableSchema.Parse("""{"fields": [{"name": "age", "type": "number"}]}"""u8), [0]);

        await DataCommand.Create().RunAsync([.. command.Split(' '), source.Path, option, path]);
        using var rows = source.Open(TableSchema.Read(path), [0]);
        Assert.Equal(isAccepted, ColumnReadings.Pin(source, rows, [0], default) is null);
    }

    [Fact]
    public async Task Request_ThatIsNew_IsAnnouncedOnceWithoutAShellOrDetails()
    {
        string program = Script($"echo \"$@\" >> '{Folder["heard"]}'; cat >> '{Folder["heard"]}'; exit 7");
        DiagnosticSink.Current = new DiagnosticSink(diagnostic => _said.Writer.TryWrite($"{diagnostic}"));
        using var notifier = new RequestNotifier(program, State, line => _said.Writer.TryWrite(line), _clock);
        var source = SourceOf("t.csv", notifier);
        source.Approvals.Submit(Plan);
        source.Approvals.Submit(Plan);

        Assert.Contains("demofl approve 1 --show", await _said.Reader.ReadAsync(), StringComparison.Ordinal);
        Assert.Contains("exit code 7", await _said.Reader.ReadAsync(), StringComparison.Ordinal);
        string[] heard = await File.ReadAllLinesAsync(Folder["heard"]);
        Assert.Equal([$"{Plan.Id} plan", Plan.Title], [heard[0], .. heard[1..].Select(line => (string)JsonNode.Parse(line)!["title"]!)]);
        Assert.DoesNotContain("reveals", heard[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "did not end in time")]
    [InlineData(false, "failed")]
    public async Task Program_ThatHangsOrIsMissing_IsReportedAndTheNextIsCalled(bool exists, string warning)
    {
        string program = exists ? Script("exec sleep 600") : Folder["none"];
        DiagnosticSink.Current = new DiagnosticSink(diagnostic => _said.Writer.TryWrite($"{diagnostic}"));
        using var notifier = new RequestNotifier(program, State, line => _said.Writer.TryWrite(line), _clock);
        foreach (string id in (string[])["1", "2"])
        {
            var job = Ask.OfJob(new(id, "run", 1, "", "training", "", "", "", [], [], []));
            notifier.Announce(new Request([new(ConsentPlace.OfJobs(State, "alice"), new Decision(job, RequestState.Pending, default))]));
        }

        foreach (string id in (string[])["1", "2"])
        {
            var said = _said.Reader.ReadAsync().AsTask();
            while (!said.IsCompleted)
            {
                _clock.Advance(TimeSpan.FromMinutes(1));
                await Task.Yield();
            }

            Assert.Matches($"{warning}.* The request {id} still waits.*on-request-failed", await said);
        }
    }

    private string Script(string body)
    {
        string path = Folder.Write("notify", $"#!/bin/sh\n{body}\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return path;
    }

    private OwnerTableSource SourceOf(string name, RequestNotifier? notifier = null)
    {
        string table = Folder.Write(name, $"age\n{string.Concat(Enumerable.Range(0, 60).Select(i => $"{30 + (i % 30)}\n"))}");
        return new DataSource(table, new DataPartition(), DatasetLimits.None, State) { Notifier = notifier }.TableOf(0);
    }

    private async Task<JsonObject[]> ApproveAsync(params string[] args) =>
        [.. (await ApproveCommand.Create().FactsAsync([.. args, "--state", State]))["requests"]!.AsArray().Cast<JsonObject>()];
}
