using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Jobs;

/// <summary>A service's job outlasts faults that pass. Two aborts that count would end it.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
public sealed class PassingFaultTests : FolderTests
{
    private const string Unreachable = "its trainer cannot be reached";

    private static readonly Decline Outage = new(DeclineCause.TrainerUnreachable, Unreachable);

    private static readonly NodeMessage.Availability Unavailable = new(Unreachable) { Cause = Outage.Cause };

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    [Theory]
    [InlineData(DeclineCause.TrainerUnreachable, Unreachable, "trainer")]
    [InlineData(DeclineCause.Unrecorded, "sending the vector failed: this node cannot record what it sends", "node_disk")]
    internal async Task Job_WhosePartyHasAnOutage_SaysWhyItWaitsAndContinues(DeclineCause kind, string reason, string cause)
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        await service.SubmitAsync();
        var node = await service.JoinAsync("alice");
        string waiting = $"too few parties can answer; alice ({reason}); it fails after 2030-01-01 00:30:00Z (gather-deadline)";
        var decline = new Decline(kind, reason);
        ulong declined = await DeclineAsync(service, node, decline, Step, (job, round) => round >= 3 && job.Waiting == waiting);
        Assert.Equal([$"job 1: {waiting}"], (await service.StatusAsync()).Waiting);
        Assert.Matches($"demofl_job_waits.*demofl_cause=\"{cause}\"", await service.MetricsAsync());
        Assert.Matches("demofl_job_waits.*demofl_site=\"alice\"", await service.MetricsAsync());

        await CommitAsync(service, node, declined + 1);
        await service.UntilAsync(1, job => job.Waiting.Length == 0, Step);
        await CommitAsync(service, node, declined + 2);
        Assert.Equal(JobState.Succeeded, (await service.UntilAsync(1, JobStore.IsOver)).State);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Job_WhoseOutageLasts_FailsAtItsGatherDeadline(bool isReported)
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        await service.SubmitAsync();
        var node = await service.JoinAsync("alice");
        await CommitAsync(service, node, 1);
        await OpenedAsync(service, 2);
        var began = service.Clock.GetUtcNow();
        await (isReported ? node.SayAsync(Unavailable) : Task.CompletedTask);
        ulong last = await DeclineAsync(service, node, Outage, TimeSpan.FromSeconds(20), (_, _) => false);

        var job = await service.ShowAsync(1);
        Assert.Equal($"gather-deadline passed: too few parties can answer; alice ({Unreachable})", job.Reason);
        Assert.True(service.Clock.GetUtcNow() - began >= TestService.GatherDeadline);
        Assert.Equal(isReported, last == 2);
    }

    [Fact]
    public async Task Job_WhosePartyLeavesAfterACommit_SaysThatItHasNoDeadline()
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        await service.SubmitAsync();
        var node = await service.JoinAsync("alice");
        await CommitAsync(service, node, 1);
        await OpenedAsync(service, 2);

        node.Dispose();

        await service.UntilAsync(1, job => job.Waiting.Contains("waits without a deadline", StringComparison.Ordinal), Step);
    }

    [Fact]
    public async Task Job_ThatIsSetAsideInAnOutage_KeepsItsCountOfAborts()
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        await service.SubmitAsync();
        var node = await service.JoinAsync("alice");
        await OpenedAsync(service, 1);
        await node.SayAsync(new NodeMessage.Declined(new Round(1), "no"));
        await OpenedAsync(service, 2);
        await node.SayAsync(Unavailable);
        await node.SayAsync(Outage.ToMessage(new Round(2)));
        await service.SubmitAsync();
        await service.UntilAsync(2, job => job.State == JobState.Running, Step);
        await service.Jobs.StopAsync(new JobNumber { Number = 2 }, ScriptedJobs.Call);
        await service.UntilAsync(1, job => job.State == JobState.Running);

        node = await service.JoinAsync("alice", node.Key);
        await OpenedAsync(service, 3);
        await node.SayAsync(new NodeMessage.Declined(new Round(3), "no"));
        Assert.StartsWith("2 rounds in a row", (await service.UntilAsync(1, JobStore.IsOver)).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Job_ThatWaitsForAPartyOfTheLastRound_NamesItAndKeepsItsTurn()
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        service.Rules = service.Rules with { MinimumNodes = 2, DeadlineCap = TimeSpan.FromDays(1) };
        await service.SubmitAsync();
        await service.SubmitAsync();
        var alice = await service.JoinAsync("alice");
        var bob = await service.JoinAsync("bob");
        await OpenedAsync(service, 1);
        service.Clock.Advance(TimeSpan.FromMinutes(2));
        bob.Dispose();
        await CommitAsync(service, alice, 1);

        var job = await service.UntilAsync(1, job => job.Waiting.Length > 0 || JobStore.IsOver(job), TimeSpan.FromMilliseconds(10));
        Assert.StartsWith("the next round waits a while for bob to return", job.Waiting, StringComparison.Ordinal);
        await service.UntilAsync(async () => (await service.StatusAsync()).Round == 2, Step);
        await CommitAsync(service, alice, 2);
        Assert.Equal(JobState.Succeeded, (await service.UntilAsync(1, JobStore.IsOver)).State);
    }

    [Fact]
    public async Task Queue_OnAFullDisk_PausesAndLosesNothing()
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        await service.SubmitAsync();
        await service.SubmitAsync();
        var node = await service.JoinAsync("alice");
        await CommitAsync(service, node, 1);
        await OpenedAsync(service, 2);
        service.IsDiskFull = true;
        await node.SayAsync(new NodeMessage.Declined(new Round(2), "no"));

        var queued = await service.UntilAsync(2, job => job.Waiting == DiskPause.Reason || JobStore.IsOver(job));
        Assert.Equal((JobState.Waiting, DiskPause.Reason), (queued.State, queued.Waiting));
        Assert.Contains("server_disk", await service.MetricsAsync(), StringComparison.Ordinal);

        service.IsDiskFull = false;
        await service.UntilAsync(2, job => job.Waiting == "queued behind job 1", Step);
        await CommitAsync(service, await service.JoinAsync("alice", node.Key), 3);
        Assert.Equal("2 rounds committed", (await service.UntilAsync(1, JobStore.IsOver)).Reason);
    }

    [Fact]
    public async Task Resume_JobThatAnOwnerEnded_ContinuesFromItsLastCommit()
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        await service.SubmitAsync();
        var node = await service.JoinAsync("alice");
        await CommitAsync(service, node, 1);
        for (ulong round = 2; round <= 3; round++)
        {
            await OpenedAsync(service, round);
            await node.SayAsync(new NodeMessage.Declined(new Round(round), "its owner's policy (rounds)"));
        }

        Assert.Equal(JobState.Failed, (await service.UntilAsync(1, JobStore.IsOver)).State);
        string checkpoint = Folder["jobs/0001/checkpoints/round-000001.safetensors"];
        byte[] whole = await File.ReadAllBytesAsync(checkpoint);
        await File.WriteAllBytesAsync(checkpoint, whole[..^1]);
        Assert.Equal(409, await service.OperateAsync("resume/1"));
        File.Delete(checkpoint);
        Assert.Equal(409, await service.OperateAsync("resume/1"));
        await File.WriteAllBytesAsync(checkpoint, whole);
        Folder.Write("jobs/0001/model.json", "of the earlier end");
        Assert.Equal((404, 202), (await service.OperateAsync("resume/2"), await service.OperateAsync("resume/1")));
        Assert.Equal(409, await service.OperateAsync("resume/1"));
        await CommitAsync(service, await service.JoinAsync("alice", node.Key), 4);

        var job = await service.UntilAsync(1, JobStore.IsOver);
        Assert.Equal((JobState.Succeeded, 2u), (job.State, job.RoundsCommitted));
        Assert.Equal(["checkpoints/round-000004.safetensors"], job.Results.Select(f => f.Name).Where(name => name.Contains('/')));
        Assert.DoesNotContain(job.Results, file => file.Name == "model.json");
        string[] events = await File.ReadAllLinesAsync(Folder["jobs/0001/events.jsonl"]);
        Assert.Single(events, line => line.Contains("\"jobResumed\"", StringComparison.Ordinal));
    }

    /// <summary>Declines every round until job 1 ends or meets a condition, and returns the last one. Time passes only in pauses.</summary>
    private static async Task<ulong> DeclineAsync(
        TestService service,
        ScriptedNode node,
        Decline decline,
        TimeSpan step,
        Func<JobEntry, ulong, bool> isEnough
    )
    {
        ulong declined = 0;
        await service.UntilAsync(async () =>
        {
            var status = await service.StatusAsync();
            if (status.Round > declined)
            {
                await node.SayAsync(decline.ToMessage(new Round(declined = status.Round)));
            }

            service.Clock.Advance(status.Phase == nameof(CoordinatorPhase.BackingOff) ? step : TimeSpan.Zero);
            var job = await service.ShowAsync(1);
            return JobStore.IsOver(job) || isEnough(job, declined);
        });
        return declined;
    }

    private static Task OpenedAsync(TestService service, ulong round) =>
        service.UntilAsync(async () =>
        {
            var status = await service.StatusAsync();
            service.Clock.Advance(status.Phase == nameof(CoordinatorPhase.BackingOff) ? Step : TimeSpan.Zero);
            return status.Round == round;
        });

    private static async Task CommitAsync(TestService service, ScriptedNode node, ulong round)
    {
        await OpenedAsync(service, round);
        await node.ExpectAsync(frame => frame.Head?.Round == round ? frame : null);
        await node.UploadAsync(round, new float[Some.Model.Layout.Length]);
        await node.ExpectAsync(frame => frame.RoundCommitted);
    }
}
