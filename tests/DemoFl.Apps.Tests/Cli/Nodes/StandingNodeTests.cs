using DemoFl.Consent;
using DemoFl.Diagnostics;
using DemoFl.Node;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sites;
using Microsoft.Extensions.Logging;
using HoldKind = DemoFl.V1.HoldKind;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>Datasets, presence, approvals and final models over several jobs.</summary>
[Slow]
public sealed class StandingNodeTests : FolderTests
{
    private const string Network = "model=linear solver=sgd lr=0.5 epochs=3 rounds=6";
    private const string Trial = $"dataset=trial {Network}";
    private const string Query = "dataset=trial task=statistics";

    [Theory]
    [InlineData(Network, "model.safetensors")]
    [InlineData("task=trees rounds=4", "model.json")]
    public async Task Job_TableChangesWhileItIsSuspended_KeepsItsVersionAndOtherJobsReadTheNewOne(string keys, string file)
    {
        await using var federation = await StartAsync();
        federation.StartAll();
        Assert.Null(await federation.RunUntilRoundAsync(1, $"dataset=trial {keys}", round: 2));

        File.Copy(Folder["alice-trial.csv"], Folder["before.csv"]);
        federation.WriteTables("trial", -1);
        string? between = await federation.RunAsync(2, $"dataset=trial {keys}");
        string? resumed = await federation.RunAsync(1, $"dataset=trial {keys}");

        Assert.InRange(await AccuracyAsync(between, file, "alice-trial.csv"), 0.9, 1);
        Assert.InRange(await AccuracyAsync(resumed, file, "before.csv"), 0.9, 1);
    }

    [Fact]
    public async Task Job_UnlistedDataset_TrainsOnItAndStatusShowsOnlyListedOnes()
    {
        await using var federation = await StartAsync();
        federation.StartAll();
        await federation.UntilAsync(presence => presence.Online.Count == 3);
        string status = StatusCommand.TextOf(new V1.FederationStatus { Nodes = { federation.Current.Nodes } });
        Assert.Contains("sites     alice: online; datasets trial\n", status, StringComparison.Ordinal);

        string? model = await federation.RunAsync(1, $"dataset=registry {Network}");
        Assert.InRange(await AccuracyAsync(model, "model.safetensors", "alice-registry.csv"), 0.9, 1);
    }

    [Fact]
    public async Task Presence_ServerThatThePolicyRefuses_HearsOfNoDataset()
    {
        await using var federation = await StartAsync();
        _ = federation.Start("alice", policy: new OwnerPolicy { Servers = ["another"] });
        await federation.UntilAsync(presence => presence.Online.Count == 1);

        Assert.Empty(federation.Current.Presence.Online[0].Datasets);
    }

    [Fact]
    public async Task Presence_NodeExposedWhileAway_WarnsItsOwnerOnReturn()
    {
        var shown = new EventLog<Diagnostic>();
        DiagnosticSink.Current = new DiagnosticSink(shown.Add);
        await using var federation = await StartAsync();
        Directory.CreateDirectory(Folder["own"]);
        using var key = DemoFl.Identity.IdentityKey.LoadOrCreate(Folder["own", "alice.key"]);
        federation.Current.Presence.AddExposure(new NodeId(new Hash256(key.Id.Span)), new RunId(7));

        using var owner = new DataOwner(null, Folder["own"]);
        _ = federation.Start("alice", host => host with { Owner = owner });

        var warning = await shown.WhenAsync<Diagnostic>(found => found.Is(NodeCodes.UpdateExposed));
        Assert.Contains($"{new RunId(7)}", warning.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Presence_AnotherKeyUnderAKnownName_IsRejected()
    {
        await using var federation = await StartAsync();
        _ = federation.Start("alice");
        await federation.UntilAsync(presence => presence.Online.Count == 1);

        using var impostor = new DataOwner(null, Folder["other-keys"]);
        using var messages = new FirstLine();
        _ = federation.Start("alice", host => host with { Owner = impostor, Messages = messages });
        Assert.StartsWith("Not admitted", await messages.Line.Task.WaitAsync(Timeouts.Hang), StringComparison.Ordinal);
        Assert.Single(federation.Current.Presence.Online);
    }

    [Theory]
    [InlineData($"dataset=other {Network}", "it has no dataset 'other'")]
    [InlineData(Network, "it has only named datasets; set dataset in the job")]
    [InlineData("dataset=trial task=statistics", "its owner has not allowed 'statistics'")]
    [InlineData(Trial, "its owner's policy (models)")]
    public async Task Refusal_NodeExits_TheServerKeepsTheReason(string keys, string reason)
    {
        await using var federation = await StartAsync();
        var job = federation.RunAsync(1, keys);
        var node = federation.Start("alice", host => host with { Stays = false }, new OwnerPolicy { Models = ["mlp:*"] });

        await Assert.ThrowsAsync<NodeRefusedException>(() => node);
        Assert.Equal(reason, await federation.HoldAsync(1, HoldKind.Refused));
        federation.Suspend();
        await job;
    }

    [Fact]
    public async Task Refusal_MalformedCell_IsNotQuotedAndIsLiftedByTheCorrection()
    {
        await using var federation = await StartAsync();
        federation.WriteTables("trial", 1, "secret,yes\n");
        federation.StartAll();
        var job = federation.RunAsync(1, Trial);
        Assert.Equal(
            "its table does not fit the schema: the column 'x' has a value that is not a number; "
                + "its owner can see the details with `demofl data check`",
            await federation.HoldAsync(1, HoldKind.Refused)
        );
        federation.Suspend();
        await job;

        federation.WriteTables("trial", 1);
        await federation.UntilAsync(presence => presence.HoldsOf(1).Count == 0);
        Assert.NotNull(await federation.RunAsync(1, Trial));
    }

    [Fact]
    public async Task Approve_OneJob_CoversNeitherItsTwinNorChangedSettings()
    {
        const string Keys = $"{Trial} purpose=Stroke";
        await using var federation = await StartAsync();
        Array.ForEach(SignTables.Names, name => federation.Start(name, host => host with { RequiresApproval = name == "alice" }));
        var request = await RequestAsync(federation, 1, Keys);
        Assert.Equal(("ana", "Stroke", "trial"), (request.Text("author"), request.Text("purpose"), request.Text("dataset")));
        Assert.Contains("lr=0.5", request["settings"]!.AsArray().GetValues<string>());
        Assert.DoesNotContain(Folder.Path, request.ToJsonString(), StringComparison.Ordinal);
        Assert.Contains(TrainingDeclarations.Averaging.Server, (string)request["reveals"]![0]!, StringComparison.Ordinal);
        Assert.Distinct(request["reveals"]!.AsArray().GetValues<string>().Select(text => text.Split('.')[0]));

        await ApproveCommand.Create().RunAsync(request.Text("id"), "--state", Folder["state"]);
        await federation.UntilAsync(presence => presence.HoldsOf(1).Count == 0);
        var twin = await RequestAsync(federation, 2, Keys);
        var changed = await RequestAsync(federation, 1, $"{Trial} purpose=Sale");
        await ApproveAsync(changed.Text("id"));
        Assert.NotNull(await federation.RunAsync(1, $"{Trial} purpose=Sale"));

        await ApproveAsync(twin.Text("id"), "--deny");
        var denied = federation.RunAsync(2, Keys);
        Assert.Equal("its owner has denied the job", await federation.HoldAsync(2, HoldKind.Refused));
        Assert.Equal(twin.Text("id"), Assert.Single(await ApproveAsync()).Text("id"));
        federation.Suspend();
        await denied;
    }

    [Theory]
    [InlineData(Trial, false, "set max-rounds in your policy")]
    [InlineData(Trial, true, null)]
    [InlineData(Query, false, "set max-rounds and columns in your policy")]
    [InlineData(Query, true, null)]
    public async Task Request_OfAJob_NamesTheLimitsThatThePolicyLacks(string keys, bool hasLimits, string? advice)
    {
        await using var federation = await StartAsync();
        var policy = new OwnerPolicy
        {
            Subjects = ["statistics"],
            MaxRounds = hasLimits ? 9 : null,
            Columns = hasLimits ? ["x", "ill"] : null,
        };
        _ = federation.Start("alice", host => host with { RequiresApproval = true, Allowed = [] }, policy);

        string summary = $"{(await RequestAsync(federation, 1, keys))["summary"]}";

        Assert.Equal(advice is not null, summary.Contains(advice ?? "your policy", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Training_AtANodeThatStays_WaitsForItsOwnerUnlessSheHasGivenAStandingGrant()
    {
        await using var federation = await StartAsync();
        _ = federation.Start("alice", host => host with { KeepsBook = true, TrainsUnasked = false, Allowed = ["training"] });
        Array.ForEach(SignTables.Names[1..], name => federation.Start(name, host => host with { KeepsBook = true }));

        var job = federation.RunAsync(1, Trial);
        await federation.HoldAsync(1, HoldKind.Approval);
        var request = Assert.Single(await ApproveAsync());
        await ApproveAsync(request.Text("id"));

        Assert.NotNull(await job);
        Assert.Equal("alice", request.Text("node"));
        Assert.Contains("Any model without noise can reveal", $"{request["summary"]}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Request_OfAQueuedJob_IsNoWarningAtTheServer()
    {
        using var log = new LogBook(LogLevel.Information);
        await using var federation = await StartAsync(log);
        _ = federation.Start("alice", host => host with { RequiresApproval = true });

        await RequestAsync(federation, 1, Trial);

        var line = await log.Lines.WhenAsync<LogLine>(line => line.Text.Contains("has not joined", StringComparison.Ordinal));
        Assert.Equal(LogLevel.Information, line.Level);
    }

    [Fact]
    public async Task Job_TableGrownAndThenDeniedWhileItRuns_AnswersNoFurtherRound()
    {
        var shown = new System.Collections.Concurrent.ConcurrentQueue<Diagnostic>();
        DiagnosticSink.Current = new DiagnosticSink(shown.Enqueue);
        await using var federation = await StartAsync();
        _ = federation.Start("alice", host => host with { RequiresApproval = true, KeepsBook = true });
        Array.ForEach(SignTables.Names[1..], name => federation.Start(name));
        var approvals = ConsentPlace.OfJobs(Folder["state"], "alice").Approvals;
        NodeEvent.Declined? declined = null;
        federation.Observe = SignTables.AtAlice(happened =>
        {
            switch (happened)
            {
                case NodeEvent.RoundEnded { Round.Value: 1 }:
                    federation.WriteTables("trial", 1, lastRow: "7,yes\n");
                    break;
                case NodeEvent.RoundEnded { Round.Value: 3 }:
                    approvals.Decide(approvals.All.Single(), RequestState.Denied, "Consent withdrawn.");
                    break;
                case NodeEvent.Declined refusal:
                    declined ??= refusal;
                    federation.Suspend();
                    break;
            }
        });
        var job = federation.RunAsync(1, Trial);
        await federation.HoldAsync(1, HoldKind.Approval);
        await ApproveAsync("1");

        Assert.Null(await job);
        Assert.Equal(4UL, declined?.Round.Value);
        Assert.Contains("Consent withdrawn.", declined!.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(shown, warning => warning.Is(NodeCodes.AnswerFailed));
    }

    [Fact]
    public void Warning_OfANodeThatStays_IsRepeatedOnlyInANewJob()
    {
        List<string> shown = [];
        var sink = new DiagnosticSink(warning => shown.Add(warning.Text));
        var boundaries = new Hosting.Nodes.JobBoundaries(sink);

        foreach (uint run in (uint[])[1, 1, 2, 1, 2])
        {
            boundaries.Announce(new RunId(run));
            sink.Add(NodeCodes.AnswerFailed.Of("alice", $"Job {run}."));
        }

        Assert.Equal(["Job 1.", "Job 2."], shown);
    }

    private async Task<HostedFederation> StartAsync(LogBook? log = null)
    {
        var federation = await SignTables.StartAsync(Folder, log: log);
        federation.WriteTables("trial", 1);
        federation.WriteTables("registry", -1);
        return federation;
    }

    private async Task<JsonObject> RequestAsync(HostedFederation federation, uint number, string keys)
    {
        var job = federation.RunAsync(number, keys);
        await federation.HoldAsync(number, HoldKind.Approval);
        federation.Suspend();
        Assert.Null(await job);
        return Assert.Single(await ApproveAsync(), request => request.Number("job") == number);
    }

    private async Task<IEnumerable<JsonObject>> ApproveAsync(params string[] args) =>
        (await ApproveCommand.ForJobs().FactsAsync([.. args, "--state", Folder["state"]]))["requests"]!.AsArray().Cast<JsonObject>();

    private async Task<double> AccuracyAsync(string? model, string file, string table)
    {
        Assert.NotNull(model);
        return (double)
            (await ModelCommand.Create().FactsAsync("evaluate", Path.Combine(model, file), "--data", Folder[table]))["accuracy"]!;
    }

    private sealed class FirstLine() : StringWriter(System.Globalization.CultureInfo.InvariantCulture)
    {
        public TaskCompletionSource<string?> Line { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override void WriteLine(string? value) => Line.TrySetResult(value);
    }
}
