using DemoFl.Cli.OwnerPage;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Hosting.Telemetry;
using DemoFl.JobCode.Tests;
using DemoFl.Node.Standby;
using DemoFl.Protocol;
using DemoFl.Rounds.Functions;
using DemoFl.Sites;
using static DemoFl.JobCode.Tests.FunctionSites;
using HoldKind = DemoFl.V1.HoldKind;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>An owner pauses and resumes a node, or leaves a job, while rounds are under way.</summary>
public sealed class NodeControlTests : FolderTests
{
    private const double TotalAge = 210 * (1 + 2 + 3);
    private const string Training = "dataset=trial model=mlp:2 rounds=4 k-min=3 seed=1";

    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private OwnerActions Alice => new(Folder["state"], "alice", "maria");

    [Fact]
    public async Task Pause_DuringACall_EndsItAndOutlastsARestartUntilResumeCompletesIt()
    {
        await using var federation = await StartServiceAsync();
        var call = await CallUntilSouthComputesAsync(federation);

        Assert.Contains("south is paused", await CommandAsync("pause"), StringComparison.Ordinal);
        await _ended.Task.WaitAsync(Timeouts.Hang);
        await UntilWaitingAsync(federation, "south (its owner has paused the node)");
        await federation.RestartAsync("south");
        await Polling.UntilAsync(() => Refusals("south") > 0);
        Assert.False(call.IsCompleted);
        Assert.Equal(0, Vectors("south"));

        Assert.Contains("south is not paused", await CommandAsync("resume"), StringComparison.Ordinal);

        Assert.Equal(TotalAge, await call);
        Assert.DoesNotContain(federation.Requests, request => request.IsPending);
        string by = ShownRequest.CommandLineUser;
        await Polling.UntilAsync(() => HistoryOf(federation.Hosts["south"]).Length == 3);
        Assert.Equal([$"Resumed by {by}", $"Paused by {by}", $"Approved by {by}"], HistoryOf(federation.Hosts["south"]));
    }

    [Fact]
    public async Task Leave_DuringACall_EndsThatJobForGoodAndNoOther()
    {
        await using var federation = await StartServiceAsync();
        var call = await CallUntilSouthComputesAsync(federation);
        Assert.Contains("Job 1: pilot (functions", await CommandAsync("leave"), StringComparison.Ordinal);

        Assert.Contains("It takes part in no job.", await CommandAsync("leave", "1"), StringComparison.Ordinal);

        await _ended.Task.WaitAsync(Timeouts.Hang);
        await UntilWaitingAsync(federation, "south (refused: its owner has left the job)");
        await federation.RestartAsync("south");
        await Polling.UntilAsync(() => Refusals("south") > 0);
        Assert.Equal(0, Vectors("south"));
        var other = (await federation.OpenFunctionsAsync()).CallAsync(Summed("total"), default);
        await federation.ApproveAllAsync();
        Assert.Equal(TotalAge, NumberIn((await other).Value));
        Assert.False(call.IsCompleted);

        var south = new NodeControls(Folder["state"], "south");
        Assert.Equal(2u, Assert.Single(south.RunningJobs()).Number);
        await federation.Client.StopAsync(2);
        await Polling.UntilAsync(() => south.RunningJobs() is []);
    }

    /// <summary>With three sites, alice also leads. A node for one job has no presence stream until it is paused.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Pause_InARoundOfTraining_SendsNothingAndTheJobContinuesAfterResume(bool stays)
    {
        var none = new DataSettings(new Dictionary<string, string>(), new DataPartition(), 1);
        var unlisted = none.WithNamed([$"trial={Folder["alice"]}-trial.csv"], []);
        await using var federation = await StartTrainingAsync(host => host with { Stays = stays, KeepsBook = !stays, Data = unlisted });
        var sent = ActOnceAfterRound(federation, 2, Alice.Pause);
        var job = federation.RunAsync(1, Training);

        Assert.Equal("its owner has paused the node", await federation.HoldAsync(1, HoldKind.Paused));
        await federation.UntilAsync(presence => presence.Online.Any(node => node is { Name: "alice", Paused: true }));
        var status = new V1.FederationStatus { Nodes = { federation.Current.Nodes } };
        Assert.Contains(SiteLines.Of(status), line => line.StartsWith("alice: paused by its owner", StringComparison.Ordinal));
        Assert.Equal(await sent, Vectors("alice"));

        Alice.Resume();

        Assert.NotNull(await job);
        Assert.True(Vectors("alice") > await sent);
    }

    [Fact]
    public async Task Leave_TrainingThatStartedUnasked_SendsNothingMoreAndServesTheNextJob()
    {
        await using var federation = await StartTrainingAsync(host => host);
        var sent = ActOnceAfterRound(federation, 2, () => Alice.Leave(Alice.Controls.RunningJobs().Single()));
        var job = federation.RunAsync(1, Training);

        Assert.Equal("its owner has left the job", await federation.HoldAsync(1, HoldKind.Refused));
        Assert.Equal(await sent, Vectors("alice"));

        federation.Suspend();
        Assert.Null(await job);
        Assert.NotNull(await federation.RunAsync(2, Training));
    }

    [Fact]
    public async Task Pause_InAnApprovedPlan_NeedsNoSecondDecision()
    {
        const string Questions = """{"a":{"task":"table-one","by":"ill"},"b":{"task":"regression","formula":"x~ill"}}""";
        await using var federation = await StartTrainingAsync(host => host with { KeepsBook = true, Allowed = [] });
        var sent = ActOnceAfterRound(federation, 1, Alice.Pause);
        var job = federation.RunAsync(1, $"task=study dataset=trial sites=alice,bob,carol questions={Questions}");
        await federation.HoldAsync(1, HoldKind.Approval);
        Assert.Single(ShownRequest.In(Folder["state"], new ApprovalPlaces(Folder["state"]).All())).Approve();
        await federation.HoldAsync(1, HoldKind.Paused);
        Assert.Equal(await sent, Vectors("alice"));

        Alice.Resume();

        Assert.NotNull(await job);
        Assert.Single(ShownRequest.In(Folder["state"], new ApprovalPlaces(Folder["state"]).All()));
    }

    [Fact]
    public async Task Leave_OfOneOfFourSitesUnderContinue_LetsTheOthersFinishWithKMinParties()
    {
        var continuing = new Protocol.NodePolicy { AllowsContinue = true };
        await using var federation = await StartTrainingAsync(host => host with { Floors = continuing }, ofOthers: continuing);
        File.Copy(Folder["bob-trial.csv"], Folder["dora-trial.csv"]);
        File.Copy(Folder["bob-registry.csv"], Folder["dora-registry.csv"]);
        _ = federation.Start("dora", host => host with { Floors = continuing });
        var sent = ActOnceAfterRound(federation, 2, () => Alice.Leave(Alice.Controls.RunningJobs().Single()));

        Assert.NotNull(await federation.RunAsync(1, $"{Training} parties=4 on-party-lost=continue"));

        Assert.Equal(await sent, Vectors("alice"));
        var commits = LogOf("bob").Where(line => line.Event == LogKind.Ended && line.Text(LogField.Outcome) == "committed");
        Assert.Equal(["4", "3"], commits.Select(line => line.Text(LogField.Parties)).Distinct());
    }

    [Fact]
    public async Task Readiness_OfAPausedNode_SaysSoAndStaysReady()
    {
        var events = new StringWriter();
        var anyPort = new System.Net.IPEndPoint(System.Net.IPAddress.Loopback, 0);
        await using var port = await MetricsPort.OpenAsync(anyPort, new EventLines(events), () => null, Alice.Controls);
        var probe = new Uri(new Uri($"{JsonNode.Parse($"{events}")!["address"]}"), "/readyz");
        using var http = new HttpClient();

        Alice.Pause();
        Assert.Equal("ready, but paused by its owner\n", await http.GetStringAsync(probe));
        Alice.Resume();
        Assert.Equal("ready\n", await http.GetStringAsync(probe));
    }

    private static string[] HistoryOf(NodeHost host) => [.. new LogPanels(host).Decisions().Entries.Select(entry => entry.Title)];

    private static async Task UntilWaitingAsync(HostedFederation federation, string text)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!(await federation.Client.ShowAsync(1)).Waiting.Contains(text, StringComparison.Ordinal))
        {
            await pace.WaitForNextTickAsync();
        }
    }

    private int Vectors(string node) => LogOf(node).Count(line => line.Event is LogKind.Vector or LogKind.Sum);

    /// <summary>The node's refusals to join since it last started.</summary>
    private int Refusals(string node)
    {
        var starts = LogOf(node).Count(line => line.Event == LogKind.Start);
        var sinceStart = LogOf(node).Reverse().TakeWhile(line => line.Event != LogKind.Start);
        return starts > 1 ? sinceStart.Count(line => line.Event == LogKind.Refused) : 0;
    }

    private IEnumerable<RecordLine> LogOf(string node) => RecordReader.Read(OwnerFolder.PathOf(Folder["state"], node)).Lines;

    private async Task<string> CommandAsync(params string[] words)
    {
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync(["node", .. words, "--name", "south", "--state", Folder["state"]]);
        Assert.True(exitCode == 0, error);
        return output;
    }

    /// <summary>The result is the number of vectors and sums that alice had sent by then.</summary>
    private Task<int> ActOnceAfterRound(HostedFederation federation, ulong round, Action act)
    {
        var sent = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        federation.Observe = SignTables.AtAlice(happened =>
        {
            if (happened is NodeEvent.RoundEnded ended && ended.Round.Value >= round && !sent.Task.IsCompleted)
            {
                act();
                sent.SetResult(Vectors("alice"));
            }
        });
        return sent.Task;
    }

    private async Task<HostedFederation> StartTrainingAsync(Func<NodeHost, NodeHost> ofAlice, Protocol.NodePolicy? ofOthers = null)
    {
        var federation = await SignTables.StartAsync(Folder);
        federation.WriteTables("trial", 1);
        federation.WriteTables("registry", 1);
        _ = federation.Start("alice", ofAlice);
        foreach (string name in SignTables.Names[1..])
        {
            _ = federation.Start(name, host => host with { Allowed = ["study"], Floors = ofOthers ?? host.Floors });
        }

        return federation;
    }

    private async Task<HostedFederation> StartServiceAsync()
    {
        var federation = await StartAsync(Folder);
        federation.StartAll(WithFunctions(SumAgesAsync));
        return federation;
    }

    private async Task<Task<double>> CallUntilSouthComputesAsync(HostedFederation federation)
    {
        var job = await federation.OpenFunctionsAsync("max-calls=1");
        var total = TotalAsync();
        await federation.ApproveAllAsync();
        await _begun.Task.WaitAsync(Timeouts.Hang);
        return total;

        async Task<double> TotalAsync() => NumberIn((await job.CallAsync(Summed("total"), default)).Value);
    }

    /// <summary>South's first call runs until it is cancelled.</summary>
    private async Task<CallValue?> SumAgesAsync(string function, TableValue? table, CancellationToken cancellation)
    {
        double[] ages = table!.Columns[0].Numbers;
        if (ages[0] == 3 && _begun.TrySetResult())
        {
            cancellation.Register(_ended.SetResult);
            await _ended.Task;
            cancellation.ThrowIfCancellationRequested();
        }

        return Number(ages.Sum());
    }
}
