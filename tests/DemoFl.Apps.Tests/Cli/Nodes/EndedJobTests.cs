using DemoFl.Cli.OwnerPage;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.Relay.Jobs;
using DemoFl.Sites;
using HoldKind = DemoFl.V1.HoldKind;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>The traces of a job at a site: its requests, and the list of its answers.</summary>
[Slow]
public sealed class EndedJobTests : FolderTests
{
    private const string Plan = """task=study dataset=trial sites=alice,bob,carol questions={"a":{"task":"table-one","by":"ill"}}""";

    private NodeHost _alice = null!;

    private ShownRequest[] Requests => ShownRequest.In(Folder["state"], new ApprovalPlaces(Folder["state"]).All());

    private string[] History => [.. new LogPanels(_alice).Decisions().Entries.Select(entry => entry.Title)];

    [Fact]
    public async Task Plan_WhoseLastJobIsStopped_IsWithdrawnUntilAJobAsksAgain()
    {
        await using var federation = await StartAsync(host => host with { KeepsBook = true, Allowed = [] });
        var queue = federation.OpenQueue("queue");
        await WaitForApprovalAsync(federation, queue, Plan);
        await WaitForApprovalAsync(federation, queue, Plan);
        var shown = Assert.Single(Requests);

        await queue.StopAsync(1, DateTimeOffset.UtcNow);
        await federation.UntilAsync(presence => presence.HoldsOf(1) is []);
        Assert.True(Assert.Single(Requests).IsPending);

        // The server's highest job number is gone before the node hears of the stop.
        await queue.StopAsync(2, DateTimeOffset.UtcNow);
        await queue.DeleteAsync(2);
        await Polling.UntilAsync(() => History is ["Withdrawn by the end of job 2"]);
        Assert.Equal("withdrawn", Assert.Single(Requests).StateName);
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync("approve", $"{shown.Number}", "--state", Folder["state"]);
        Errors.ErrorTable.AssertSays(
            "The request is withdrawn, because its job has ended. It returns if the analyst submits or resumes the job. "
                + "To approve it in advance, first make it wait again with --revoke.",
            exitCode,
            error
        );

        await WaitForApprovalAsync(federation, queue, Plan);
        Assert.Equal("pending", Assert.Single(Requests).StateName);

        await queue.StopAsync(3, DateTimeOffset.UtcNow);
        await Polling.UntilAsync(() => Requests[0].Decision.State == RequestState.Withdrawn);
        Assert.Equal("approved", Requests[0].Revoke()!.Approve()!.StateName);
    }

    [Fact]
    public async Task Job_StoppedWhileTheNodeIsInAnother_LosesItsRequest()
    {
        await using var federation = await StartAsync(host => host with { RequiresApproval = true });
        var queue = federation.OpenQueue("queue");
        await WaitForApprovalAsync(federation, queue, "dataset=trial");
        await queue.AddAsync(new V1.JobEntry(), source: null, DateTimeOffset.UtcNow);
        var other = federation.RunAsync(2, "dataset=trial parties=4");
        await federation.HoldAsync(2, HoldKind.Approval);
        Requests[1].Approve();
        await Polling.UntilAsync(() => federation.Current.Run!.Sessions.All.Count() == 3);

        await queue.StopAsync(1, DateTimeOffset.UtcNow);

        await Polling.UntilAsync(() => History.Contains("Withdrawn by the end of job 1"));
        Assert.Equal(2u, Assert.Single(Requests).Ask.Job!.Job);
        federation.Suspend();
        await other;
    }

    [Fact]
    public async Task Sent_AfterTraining_NamesTheJobItsAnalystAndEachKindOfAnswer()
    {
        await using var federation = await StartAsync(host => host);
        Assert.NotNull(await federation.RunAsync(7, "dataset=trial model=mlp:2 rounds=3"));

        var job = Assert.Single(new LogPanels(_alice).Transmissions().Entries);

        Assert.Equal("Job 7: pilot", job.Title);
        Assert.StartsWith("The analyst is ana. Run ", job.Lines[0], StringComparison.Ordinal);
        string[] kinds = [.. job.Lines[1..].Select(line => line[..line.LastIndexOf(", ", StringComparison.Ordinal)])];
        Assert.Contains("Preparation of tables: 1 answer hidden in a sum", kinds);
        Assert.Contains("Training: 3 answers hidden in a sum", kinds);
        Assert.Contains("Evaluation on held-out rows: 1 answer hidden in a sum", kinds);
    }

    [Fact]
    public void Sent_FromTheLogOfAnEarlierRelease_NamesTheRun()
    {
        Records.WriteSome(Folder);
        using var owner = new DataOwner(policy: null, Folder["keys"]);
        owner.Open("alice");

        var job = Assert.Single(new LogPanels(new([], "alice", owner, DataSettings.Empty, null!, null!)).Transmissions().Entries);

        Assert.Equal(["The analyst is not stated. Run 0f.", $"Training: 1 answer hidden in a sum, {Bytes.Show(6653520)}"], job.Lines);
    }

    private static async Task WaitForApprovalAsync(HostedFederation federation, JobStore queue, string keys)
    {
        uint number = (await queue.AddAsync(new V1.JobEntry(), source: null, DateTimeOffset.UtcNow)).Number;
        var job = federation.RunAsync(number, keys);
        await federation.HoldAsync(number, HoldKind.Approval);
        federation.Suspend();
        await job;
    }

    private async Task<HostedFederation> StartAsync(Func<NodeHost, NodeHost> ofAlice)
    {
        var federation = await SignTables.StartAsync(Folder);
        federation.WriteTables("trial", 1);
        federation.WriteTables("registry", 1);
        _ = federation.Start("alice", Remembered);
        Array.ForEach(SignTables.Names[1..], name => federation.Start(name, host => host with { Allowed = ["study"] }));
        return federation;

        NodeHost Remembered(NodeHost host)
        {
            _alice = ofAlice(host);
            return _alice;
        }
    }
}
