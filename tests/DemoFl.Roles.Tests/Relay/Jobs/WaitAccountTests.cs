using System.Text.Json.Nodes;
using DemoFl.Coordinator.Definitions;
using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Sessions;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Presence;

namespace DemoFl.Relay.Tests.Jobs;

/// <summary>A job of north and south waits for south. The clock starts at midnight, and moves only where a test says so.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
public sealed class WaitAccountTests : FolderTests
{
    private const string NoDeadline = "it waits without a deadline unless you stop it";
    private const string Fails = "it fails after 2030-01-01 00:30:00Z (gather-deadline)";

    private static readonly JobNumber First = new() { Number = 1 };

    /// <summary>A loop sets its timer this much after its deadline.</summary>
    private static readonly TimeSpan TimerDelay = TimeSpan.FromMilliseconds(1);

    [Fact]
    public async Task BeforeTheStart_AMemberIsOffline_NamesItAndFailsAtTheStatedTime()
    {
        using var north = IdentityKey.Create();
        using var south = IdentityKey.Create();
        var roster = Roster.Empty.With(new RosterEntry("north", north.PublicKey)).With(new RosterEntry("south", south.PublicKey));
        await using var service = await StartAsync(kMin: 2, new RosterTrust(roster));
        await service.SubmitAsync();
        await service.JoinAsync("north", north);
        await StallAsync(service);

        await SaysAsync(service, $"1 of 2 parties joined; south (offline); {Fails}");

        service.Clock.Advance(TestService.GatherDeadline - JobTurn.Noticeable);
        var failed = await LookUntilAsync(service, JobStore.IsOver);
        Assert.Equal("gather-deadline passed: 1 of 2 parties joined; south (offline)", failed.Reason);
    }

    [Fact]
    public async Task BeforeTheStart_TheRosterHasFewerSitesThanParties_SaysSoAtOnce()
    {
        using var south = IdentityKey.Create();
        var roster = Roster.Empty.With(new RosterEntry("south", south.PublicKey));
        await using var service = await StartAsync(kMin: 1, new RosterTrust(roster));
        service.Adapt = job => job with { Description = job.Description with { Demand = SiteDemand.Listed } };
        await service.SubmitAsync();
        await StallAsync(service, present: 0);

        var job = await LookUntilAsync(service, known => known.Waiting.Contains("0 of 2 parties joined", StringComparison.Ordinal));

        const string Remedy = "the roster has only 1 site: add sites, or stop the job and submit it with parties set to 1";
        Assert.Contains(Remedy, job.Waiting, StringComparison.Ordinal);
    }

    [Fact]
    public async Task BeforeTheStart_ASiteHasAnEarlierProtocol_SaysThatItMustUpgrade()
    {
        await using var service = await StartAsync(kMin: 2);
        service.Sites = ["north", "south"];
        var join = new JoinRequest
        {
            ProtocolVersion = 1,
            Credentials = new() { Name = "south" },
        };
        Assert.Throws<RpcException>(() => service.Current.Presence.Versions.Require(join));
        await service.SubmitAsync();
        await service.JoinAsync("north");
        await StallAsync(service);

        await SaysAsync(service, $"1 of 2 parties joined; south (must upgrade: refused for an earlier protocol version); {Fails}");
        Assert.StartsWith("must upgrade", service.Current.Run!.Obstacles.Of("south"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "offline")]
    [InlineData(true, "an operator has removed it until the server restarts")]
    public async Task InMidRun_ASiteIsLost_NamesItWithTheCause(bool isRemoved, string reason)
    {
        await using var service = await StartAsync(kMin: 2);
        var (north, south) = await CommitOneRoundAsync(service);
        var standBy = StandBy(service, south.Key);
        await north.UploadAsync(2, new float[Some.Model.Layout.Length]);
        if (isRemoved)
        {
            Assert.Equal(202, await service.OperateAsync($"remove/{south.Id.Value}"));
        }

        south.Dispose();
        await StallAsync(service);
        await LookUntilAsync(service, job => job.Waiting.Length > 0);
        service.Current.Presence.Leave(standBy);

        await SaysAsync(service, $"1 of 2 parties joined; south ({reason}); {NoDeadline}");
    }

    [Theory]
    [InlineData(false, "offline")]
    [InlineData(true, "removed from the roster")]
    public async Task AfterARestart_TheSitesStayAway_NamesThemWithTheCause(bool areRemoved, string reason)
    {
        await using (var before = await StartAsync(kMin: 2))
        {
            await CommitOneRoundAsync(before);
        }

        await using var service = await StartAsync(kMin: 2, areRemoved ? new RosterTrust(Roster.Empty) : null);
        await StallAsync(service, present: 0);

        await SaysAsync(service, $"0 of 2 parties joined; north, south ({reason}); {NoDeadline}");
    }

    [Fact]
    public async Task Resumed_ASiteIsOffline_ContinuesAtTheStatedTime()
    {
        await using var service = await StartAsync(kMin: 1);

        // The queue takes a site that it has seen in a run, and never standing by, for one that is still online.
        using var south = IdentityKey.Create();
        var standBy = StandBy(service, south);
        var (north, _) = await CommitOneRoundAsync(service);
        await service.Jobs.StopAsync(First, ScriptedJobs.Call);
        await service.UntilAsync(First.Number, JobStore.IsOver);
        service.Current.Presence.Leave(standBy);
        await ResumeAsync(service, north);

        await SaysAsync(
            service,
            "1 of 2 parties joined; south (offline); it continues by 2030-01-01 00:00:08Z with the parties that it has"
        );

        service.Clock.Advance(TimeSpan.FromSeconds(7) + TimerDelay);
        await service.UntilAsync(async () => (await service.StatusAsync()).Round == 3);
    }

    [Theory]
    [InlineData("joins", 2)]
    [InlineData("refuses", 1)]
    [InlineData("leaves", 1)]
    [InlineData("hangs", 1)]
    public async Task Resumed_ASiteStillStartsTheCode_WaitsWhileItMayJoin(string then, uint parties)
    {
        await using var service = await StartAsync(kMin: 1);
        var (north, south) = await CommitOneRoundAsync(service);
        var standBy = StandBy(service, south.Key, HoldKind.Loading);
        await ResumeAsync(service, north);
        await service.SubmitAsync();

        service.Clock.Advance(TimeSpan.FromSeconds(59));
        const string Continues = "it continues by 2030-01-01 00:11:00Z with the parties that it has";
        await SaysAsync(service, $"the job waits for its sites to join again; south (Loading); {Continues}");

        // The other job could run now, and would take the turn as soon as this one no longer expects south.
        await service.Jobs.StopAsync(new JobNumber { Number = 2 }, ScriptedJobs.Call);
        switch (then)
        {
            case "joins":
                await service.JoinAsync("south", south.Key);
                break;
            case "refuses":
                StandBy(service, south.Key, HoldKind.Refused);
                break;
            case "leaves":
                service.Current.Presence.Leave(standBy);
                break;
            default:
                service.Clock.Advance(MemberWatch.ReturnPatience + TimerDelay);
                break;
        }

        await service.UntilAsync(async () => (await service.StatusAsync()).Round == 3);
        Assert.Equal(parties, (await service.StatusAsync()).NodesPresent);
    }

    [Fact]
    public async Task Resumed_AnOwnerIsAskedAgain_WaitsAndLetsOtherJobsRun()
    {
        await using var service = await StartAsync(kMin: 1);
        var (north, south) = await CommitOneRoundAsync(service);
        StandBy(service, south.Key, HoldKind.Approval);
        await ResumeAsync(service, north);
        service.Clock.Advance(TimeSpan.FromSeconds(59));
        const string Cause = "the job waits for its sites to join again; south (Approval)";
        await SaysAsync(service, $"{Cause}; it continues by 2030-01-01 00:11:00Z with the parties that it has");

        await service.SubmitAsync();

        await service.UntilAsync(2, job => job.State == JobState.Running);
        await SaysAsync(service, $"{Cause}; its deadline counts anew from its next turn");
    }

    [Fact]
    public async Task SetAside_TheOwnerApproves_NoLongerBlamesTheOwner()
    {
        using var south = IdentityKey.Create();
        await using var service = await StartAsync(kMin: 1);
        service.Rules = service.Rules with { MinimumNodes = 1 };
        StandBy(service, south, HoldKind.Approval);
        await service.SubmitAsync();
        await StallAsync(service, present: 0);
        await SaysAsync(service, $"0 of 1 parties joined; south (Approval); {Fails}");
        await service.SubmitAsync();
        await service.UntilAsync(2, job => job.State == JobState.Running);

        StandBy(service, south);

        await SaysAsync(service, $"0 of 1 parties joined; south (online, and can join at the job's next turn); {Fails}");
    }

    [Fact]
    public async Task LongWait_TheOwnerApproves_KeepsTheTurnWhileTheSiteMayJoin()
    {
        using var south = IdentityKey.Create();
        await using var service = await StartAsync(kMin: 1);
        service.Rules = service.Rules with { MinimumNodes = 1 };
        StandBy(service, south, HoldKind.Approval);
        await service.SubmitAsync();
        await StallAsync(service, present: 0);
        service.Clock.Advance(2 * JobSchedule.Grace);
        await SaysAsync(service, $"0 of 1 parties joined; south (Approval); {Fails}");

        StandBy(service, south);
        await service.SubmitAsync();

        // The queue decides about the turn between these two accounts.
        StandBy(service, south, HoldKind.Loading);
        await SaysAsync(service, $"0 of 1 parties joined; south (Loading); {Fails}");
        StandBy(service, south);
        await SaysAsync(service, $"0 of 1 parties joined; south (not joined); {Fails}");
        Assert.Equal(JobState.Waiting, (await service.ShowAsync(2)).State);
        service.Clock.Advance(JobSchedule.Grace);
        await LookUntilAsync(service, job => job.State == JobState.Waiting);
    }

    [Fact]
    public async Task LastSite_ConnectedButNotYetCounted_KeepsTheTurn()
    {
        using var key = IdentityKey.Create();
        await using var service = await StartAsync(kMin: 1);
        service.Rules = service.Rules with { MinimumNodes = 1 };
        StandBy(service, key);
        await service.SubmitAsync();
        await StallAsync(service, present: 0);
        await service.SubmitAsync();

        var south = await WhileTheRunIsBusyAsync(service, JoinAsync);

        await service.UntilAsync(async () => (await service.StatusAsync()).Round == 1);
        await south.UploadAsync(1, new float[Some.Model.Layout.Length]);
        await service.UntilAsync(async () => (await service.StatusAsync()).Round == 2);
        Assert.Equal(0, (await service.ShowAsync(2)).StartedUnixMs);

        async Task<ScriptedNode> JoinAsync()
        {
            var node = await service.JoinAsync("south", key);
            await LookUntilAsync(service, job => job.Waiting.StartsWith("1 of 1 parties joined", StringComparison.Ordinal));
            return node;
        }
    }

    [Theory]
    [InlineData(10, false, "the job ends at 1970-01-01 00:10:00Z (party-deadline), or later if another has a turn first")]
    [InlineData(30, false, "it fails after 1970-01-01 00:20:00Z (gather-deadline)")]
    [InlineData(10, true, "it fails after 1970-01-01 00:20:00Z (gather-deadline)")]
    public void Text_WithTwoDeadlines_StatesTheFirstThatApplies(int minutes, bool hasYielded, string outlook)
    {
        var wait = new WaitAccount("lack", [])
        {
            GatherDeadline = DateTimeOffset.UnixEpoch.AddMinutes(20),
            RunDeadline = DateTimeOffset.UnixEpoch.AddMinutes(minutes),
            Then = WaitEnd.Ends,
        };

        Assert.Equal($"lack; {outlook}", (hasYielded ? wait.BetweenTurns() : wait).Text);
    }

    private async Task<TestService> StartAsync(int kMin, ITrustPolicy? trust = null)
    {
        var rules = Some.Rules(nodes: 2, rounds: 9) with { KMin = kMin, UploadDeadline = TimeSpan.FromDays(1) };
        return await TestService.StartAsync(Folder.Path, trust, rules: rules);
    }

    /// <summary>Requires the text in the job list, the status, the log and the console, and south in the metrics.</summary>
    private async Task SaysAsync(TestService service, string text)
    {
        await LookUntilAsync(service, job => job.Waiting == text);
        Assert.Contains($"job 1: {text}", (await service.StatusAsync()).Waiting);
        Assert.Matches("demofl_job_waits.*demofl_site=\"south\"", await service.MetricsAsync());
        var log = JobEventLog.Read(Folder["jobs/0001/events.jsonl"], 0).Select(read => RunLine.Parse(read.Line));
        await LookUntilAsync(service, _ => log.OfType<RunLine.Waiting>().LastOrDefault()?.Reason == text);
        Assert.Equal(text, (string?)JsonNode.Parse(await service.JobPageAsync(1))!["summary"]!["waiting"]);
    }

    /// <summary>A change of the store makes the queue look at its run, without any time passing.</summary>
    private static async Task<JobEntry> LookUntilAsync(TestService service, Func<JobEntry, bool> isSo)
    {
        using var late = new CancellationTokenSource(TestServer.Patience);
        var job = await service.ShowAsync(1);
        while (!isSo(job))
        {
            Assert.False(late.IsCancellationRequested, $"The job is {job.State}: {job.Waiting}{job.Reason}");
            await service.Current.Jobs!.Store.ChangeAsync(1, known => JobStore.IsOver(known) ? null : new JobEntry(known));
            job = await service.ShowAsync(1);
        }

        return job;
    }

    /// <summary>Keeps the run's state machine from its next step during some work.</summary>
    private static async Task<T> WhileTheRunIsBusyAsync<T>(TestService service, Func<Task<T>> work)
    {
        using var isDone = new ManualResetEventSlim();
        var busy = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var looking = Task.Run(() => service.Current.Run!.Loop.Look(_ => Block()));
        await busy.Task.WaitAsync(TestServer.Patience);
        try
        {
            return await work();
        }
        finally
        {
            isDone.Set();
            await looking;
        }

        void Block()
        {
            busy.SetResult();
            isDone.Wait();
        }
    }

    private static async Task StallAsync(TestService service, uint present = 1)
    {
        await service.UntilAsync(async () =>
            await service.StatusAsync() is { Phase: nameof(CoordinatorPhase.Gathering) } status && status.NodesPresent == present
        );
        service.Clock.Advance(JobTurn.Noticeable);
    }

    private static async Task<(ScriptedNode North, ScriptedNode South)> CommitOneRoundAsync(TestService service)
    {
        await service.SubmitAsync();
        ScriptedNode[] nodes = [await service.JoinAsync("north"), await service.JoinAsync("south")];
        await service.UntilAsync(async () => (await service.StatusAsync()).Round == 1);
        await Task.WhenAll(nodes.Select(node => node.UploadAsync(1, new float[Some.Model.Layout.Length])));
        await service.UntilAsync(async () => (await service.StatusAsync()).Round == 2);
        return (nodes[0], nodes[1]);
    }

    private static async Task ResumeAsync(TestService service, ScriptedNode north)
    {
        await service.Jobs.StopAsync(First, ScriptedJobs.Call);
        await service.UntilAsync(First.Number, JobStore.IsOver);
        await service.Jobs.ResumeAsync(First, ScriptedJobs.Call);
        await service.JoinAsync("north", north.Key);
        await StallAsync(service);
    }

    /// <summary>Lets south stand by, with a hold on job 1 whose reason is the name of its kind.</summary>
    private static Session StandBy(TestService service, IdentityKey key, HoldKind? hold = null)
    {
        var session = new Session(default, new("south", key.PublicKey, default), default, canLead: true);
        var report = new NodeReport();
        if (hold is { } kind)
        {
            report.Holds.Add(
                new JobHold
                {
                    Job = 1,
                    Kind = kind,
                    Reason = $"{kind}",
                }
            );
        }

        service.Current.Presence.Report(session, report);
        return session;
    }
}
