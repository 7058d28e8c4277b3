using DemoFl.Learning;

namespace DemoFl.Relay.Tests.Coordination;

/// <summary>Whole runs, driven over the wire by scripted nodes.</summary>
public sealed class ServerRunTests : FolderTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1 << 20)]
    public async Task PlainRun_WithAnyMemory_CommitsTheWeightedMeanOfEveryRound(long memoryBudget)
    {
        var job = Some.Job(Some.Rules(nodes: 2, rounds: 3), heldOut: new Dataset(new InputShape(1, 1, 3), 2, [1, 0, 0, 0, 1, 0], [0, 1]));
        await using var server = await TestServer.StartAsync(Folder.Path, job, s => s with { VectorMemoryBudget = memoryBudget });
        var (alice, bob) = (await server.JoinAsync("alice"), await server.JoinAsync("bob"));
        float[] expected = Some.Model.Initialise(5);
        for (int round = 1; round <= 3; round++)
        {
            var opened = await alice.ExpectAsync(f => f.RoundOpened);
            Assert.Equal(Hash256.Of(Some.Floats(expected)), Field.Hash(opened.ModelHash, "hash"));
            await alice.UploadAsync(opened.Round, [1, 0, 0, 0, 0, 0, 0, round], 10);
            await bob.UploadAsync(opened.Round, [0, 2, 0, 0, 0, 0, 0, 0], 30);
            (expected[0], expected[1], expected[7]) = (expected[0] + 0.25f, expected[1] + 1.5f, expected[7] + (0.25f * round));
            var committed = await server.Events.NextAsync<CoordinatorEvent.Committed>();
            Assert.Equal((2, 40ul), (committed.Intersection, committed.Totals.SampleCount));
            var report = await server.Reports.NextAsync<RoundReport>();
            Assert.Equal(new Round((ulong)round), report.Round);
            Assert.True(double.IsFinite(report.Loss));
            Assert.True(report.Traffic.VectorsUp > 2 * 32);
        }

        Assert.Equal("3 rounds committed", await server.FinishAsync(succeeded: true));
        Assert.Equal(expected, Safetensors.Read(server.Server.NewestCheckpoint!).Values);
        Assert.True(!Directory.Exists(Folder["spill"]) || !Directory.EnumerateFiles(Folder["spill"]).Any());
    }

    /// <summary>An owner's program reads the last report when its node has ended.</summary>
    [Fact]
    public async Task Run_AtItsEnd_TellsNodesWhenEveryRoundIsJudged()
    {
        const int Examples = 200_000;
        var slowToJudge = new Dataset(new InputShape(1, 1, 3), 2, new float[3 * Examples], new int[Examples]);
        await using var server = await TestServer.StartAsync(Folder.Path, Some.Job(Some.Rules(nodes: 1, rounds: 1), heldOut: slowToJudge));
        var alice = await server.JoinAsync("alice");
        await alice.UploadAsync((await alice.ExpectAsync(f => f.RoundOpened)).Round, new float[8], 10);
        await alice.ExpectAsync(f => f.RunFinished);

        Assert.Equal(new Round(1), Assert.Single(server.Reports.All).Round);
        await server.FinishAsync(succeeded: true);
    }

    [Fact]
    public async Task Upload_MissingAtTheDeadline_IsLeftOut()
    {
        var clock = Some.Clock();
        await using var server = await TestServer.StartAsync(Folder.Path, Some.Job(), clock: clock);
        var (alice, _) = (await server.JoinAsync("alice"), await server.JoinAsync("bob"));
        await alice.ExpectAsync(f => f.RoundOpened);
        await alice.UploadAsync(1, [1, 0, 0, 0, 0, 0, 0, 0], 10);

        // The receipt only says that the upload is queued. A late refusal queues behind it, and leaves the upload in the sum.
        await alice.SayAsync(new NodeMessage.Declined(new Round(1), "too late to matter"));
        await server.Events.NextAsync<CoordinatorEvent.Refused>();
        clock.Advance(TimeSpan.FromSeconds(61));

        Assert.Equal((2, 1), await PartiesAsync(server));
        await server.FinishAsync(succeeded: true);
    }

    [Fact]
    public async Task Uploads_ThatCannotBe_AbortTheRoundAndTheNextOneOpens()
    {
        await using var server = await TestServer.StartAsync(Folder.Path, Some.Job());
        var (alice, bob) = (await server.JoinAsync("alice"), await server.JoinAsync("bob"));
        await alice.ExpectAsync(f => f.RoundOpened);
        await alice.UploadAsync(1, [float.NaN, 0, 0, 0, 0, 0, 0, 0], 10);
        await bob.UploadAsync(1, new float[8], 10);
        Assert.Contains("not finite", (await alice.ExpectAsync(f => f.RoundAborted)).Reason, StringComparison.Ordinal);
        await alice.ExpectAsync(f => f.RoundOpened);
        await alice.UploadAsync(2, new float[8], 10);
        await bob.UploadAsync(2, new float[8], 10);

        Assert.Equal(new Round(2), (await server.Events.NextAsync<CoordinatorEvent.Committed>()).Round);
        await server.FinishAsync(succeeded: true);
    }

    [Fact]
    public async Task Resume_AfterACleanStop_GoesOnWithAHigherTermAndRoundFromTheCommittedModel()
    {
        var job = Some.Job(Some.Rules(Layout.Masked, nodes: 2, rounds: 2, leaders: 1));
        RunId run;
        Hash256 committed;
        ulong lastRound;
        Term lastTerm;
        await using (var server = await TestServer.StartAsync(Folder.Path, job))
        {
            run = server.Server.Run;
            lastTerm = await LeadOneRoundAsync(server, spec => Assert.Equal(new Round(1), spec.Round));
            committed = Hash256.Of(Some.Floats(Safetensors.Read(server.Server.NewestCheckpoint!).Values));
            lastRound = (await server.Events.NextAsync<CoordinatorEvent.RoundStarted>()).Spec.Round.Value;
            server.Server.Stop();
            Assert.Equal("stopped on request", await server.FinishAsync(succeeded: false));
        }

        Assert.Empty(Directory.EnumerateFiles(Folder["closing"]));
        await using var resumed = await TestServer.StartAsync(Folder.Path, job, s => s with { Resume = true });
        Assert.Equal(run, resumed.Server.Run);
        Assert.EndsWith("round-000001.safetensors", resumed.Server.NewestCheckpoint, StringComparison.Ordinal);
        var term = await LeadOneRoundAsync(resumed, spec => Assert.Equal((true, committed), (spec.Round.Value > lastRound, spec.ModelHash)));

        Assert.True(term > lastTerm, $"term {term} after {lastTerm}");
        Assert.Equal("2 rounds committed", await resumed.FinishAsync(succeeded: true));
    }

    [Fact]
    public async Task Digest_ThatDiffersFromTheRounds_AbortsItWithoutARelease()
    {
        var job = Some.Job(Some.Rules(Layout.Masked, nodes: 2, leaders: 1));
        await using var server = await TestServer.StartAsync(Folder.Path, job);
        var (node, leader, spec) = await OpenRoundAsync(server);
        await node.SubmitAsync(Some.Header(32, round: spec.Round.Value), new byte[32]);
        await leader.CloseAsync(spec, digest => digest with { Intersection = default });

        Assert.Contains("digests that differ", (await node.ExpectAsync(f => f.RoundAborted)).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stop_WhileARoundIsOpen_AbortsItAndEndsTheRun()
    {
        await using var server = await TestServer.StartAsync(Folder.Path, Some.Job());
        var (alice, _) = (await server.JoinAsync("alice"), await server.JoinAsync("bob"));
        await alice.ExpectAsync(f => f.RoundOpened);
        await alice.UploadAsync(1, new float[8], 10);
        server.Server.Stop();

        Assert.Equal("stopped on request", await server.FinishAsync(succeeded: false));
        Assert.Equal("the server is stopping", (await server.Events.NextAsync<CoordinatorEvent.Aborted>()).Reason);
    }

    private static async Task<(int Selected, int Intersection)> PartiesAsync(TestServer server)
    {
        var committed = await server.Events.NextAsync<CoordinatorEvent.Committed>();
        return (committed.Selected, committed.Intersection);
    }

    /// <summary>Alice leads, and has yet to upload. Bob has uploaded zeros.</summary>
    private static async Task<(ScriptedNode Alice, ScriptedLeader Leader, RoundSpec Spec)> OpenRoundAsync(TestServer server)
    {
        var (alice, bob) = (await server.JoinAsync("alice"), await server.JoinAsync("bob"));
        var leader = new ScriptedLeader(alice);
        await leader.LeadAsync();
        await bob.ExpectAsync(f => f.OffersPublished);
        await bob.SayAsync(new NodeMessage.KeysEstablished(leader.Term));
        var spec = await alice.ExpectRoundAsync();
        await bob.SubmitAsync(Some.Header(32, node: 2, round: spec.Round.Value), new byte[32]);
        return (alice, leader, spec);
    }

    private static async Task<Term> LeadOneRoundAsync(TestServer server, Action<RoundSpec> check)
    {
        var (node, leader, spec) = await OpenRoundAsync(server);
        check(spec);
        var words = new byte[32];
        words[3] = 0x20;
        await node.SubmitAsync(Some.Header(32, round: spec.Round.Value), words);
        await leader.CloseAsync(spec);
        Assert.Equal(spec.Round, (await server.Events.NextAsync<CoordinatorEvent.Committed>()).Round);
        return leader.Term;
    }
}
