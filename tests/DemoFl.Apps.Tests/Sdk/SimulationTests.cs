using System.Collections.Concurrent;
using DemoFl.Coordinator.Reports;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Simulations;
using DemoFl.Jobs;
using DemoFl.Sharing;
using static DemoFl.Sdk.Tests.Sample;
using LocalParty = DemoFl.Hosting.Runs.LocalParty;

namespace DemoFl.Sdk.Tests;

/// <summary>A simulation against the run that it stands for.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
public sealed class SimulationTests : FolderTests
{
    public static TheoryData<int> DrawnJobs => [.. Enumerable.Range(0, Effort.IsExhaustive ? 200 : 12)];

    [Theory]
    [MemberData(nameof(DrawnJobs))]
    public async Task Simulate_DrawnJobUnderInjectedRandomness_AgreesWithRunInEveryBit(int number)
    {
        var job = new DrawnJob(number, Folder);
        var forRun = job.Options;
        forRun["heartbeat"] = Timeouts.Heartbeat;
        RoundRandomness.Inject(() => new Random(number).NextBytes);

        var run = await Federation.RunAsync(job.Parties, forRun, In("run"), null, InTime);
        var simulated = await Federation.SimulateAsync(job.Parties, job.Options, In("simulated"), null, InTime);

        Assert.Equal($"{job}: {BitsOf(run)}", $"{job}: {BitsOf(simulated)}");
        Assert.Equal(run.History, simulated.History);
        Assert.Equal(RoundsIn("run").Select(SampleOf), RoundsIn("simulated").Select(SampleOf));

        static string SampleOf(ReportedRound row) => $"{row.Round}: {string.Join(' ', row.Sampled ?? [])}";
    }

    [Theory]
    [InlineData("masked")]
    [InlineData("rotating")]
    [InlineData("plain")]
    public async Task Simulate_LargeModel_EstimatesTheRunsTrafficWithinFivePercent(string layout)
    {
        var job = Job(rounds: 3);
        job.Start = new() { ["w"] = new float[200_000] };
        job["layout"] = layout;

        await Federation.SimulateAsync(Parties(), job, In("simulated"), null, InTime);
        job["heartbeat"] = Timeouts.Heartbeat;
        await Federation.RunAsync(Parties(), job, In("run"), null, InTime);

        double up = RoundsIn("run").Sum(row => row.BytesUp);
        double down = RoundsIn("run").Sum(row => row.BytesDown);
        Assert.Equal(up, RoundsIn("simulated").Sum(row => row.BytesUp), 0.05 * up);
        Assert.Equal(down, RoundsIn("simulated").Sum(row => row.BytesDown), 0.05 * down);
    }

    [Fact]
    public async Task Simulate_Dropout_LosesPartiesAtThatRateAndAveragesTheRest()
    {
        var trained = new ConcurrentBag<(int Round, int Value)>();
        var parties = Enumerable.Range(1, 40).Select(value => new Party($"p{value}", (weights, plan) => Train(weights, plan, value)));
        var job = Job(rounds: 10);
        job.LearningRate = 1;
        var options = In("dropping");
        options.Dropout = 0.25;

        var result = await Federation.SimulateAsync(parties, job, options, null, InTime);

        // The standard deviation is 8.7.
        int[] last = [.. trained.Where(call => call.Round == 10).Select(call => call.Value).Distinct()];
        Assert.InRange(trained.Distinct().Count(), 300 - 35, 300 + 35);
        Assert.Equal(last.Sum(value => (double)value * value) / last.Sum(), result.Model!["w"][0], 1e-4);
        Assert.Equal(last.Select(value => $"p{value}").Order(StringComparer.Ordinal), RoundsIn("dropping")[^1].Sampled!);

        RoundSummary Train(ModelWeights weights, RoundPlan plan, int value)
        {
            trained.Add((plan.Round, value));
            return Step(weights, plan, value);
        }
    }

    [Fact]
    public async Task Simulate_DropoutThatLeavesMostRoundsShort_RepeatsThemUntilAllHaveCommitted()
    {
        var parties = Enumerable.Range(1, 5).Select(value => new Party($"p{value}", (weights, plan) => Step(weights, plan, value)));
        var options = In("short");
        options.Dropout = 0.85;

        // One round in 38 has three parties, so 20 in a row are often short.
        await Federation.SimulateAsync(parties, Job(rounds: 8), options, null, InTime);

        Assert.Equal(8, RoundsIn("short").Count);
    }

    [Fact]
    public Task Simulate_DropoutThatLeavesEveryRoundShort_Ends()
    {
        var parties = Enumerable.Range(1, 5).Select(value => new Party($"p{value}", (weights, plan) => Step(weights, plan, value)));
        var simulation = Federation.SimulateAsync(parties, Job(rounds: 1), new() { Dropout = 0.9999 }, null, InTime);
        return FailureAsync(simulation, "1000 rounds in a row were aborted");
    }

    [Fact]
    public async Task Simulate_CancelledAndResumed_EndsAsAnUninterruptedOne()
    {
        using var stop = new CancellationTokenSource();
        var job = Job(rounds: 5);
        job["fraction"] = 0.5;
        job["server-optimizer"] = "adam";
        var options = In("resumed");

        var whole = await Federation.SimulateAsync(Eight(stopAt: 0), job, null, null, InTime);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Federation.SimulateAsync(Eight(3), job, options, null, stop.Token));
        int committed = RoundsIn("resumed").Count;
        options.Resume = true;
        await FailureAsync(Federation.RunAsync(Eight(0), job, options, null, InTime), "is a simulation");
        options.Dropout = 0.1;
        await FailureAsync(Federation.SimulateAsync(Eight(0), job, options, null, InTime), "has dropout 0.");
        options.Dropout = 0;
        var resumed = await Federation.SimulateAsync(Eight(0), job, options, null, InTime);

        Assert.Equal(2, committed);
        Assert.Equal(BitsOf(whole), BitsOf(resumed));
        Assert.Equal(whole.History, resumed.History);

        IEnumerable<Party> Eight(int stopAt) =>
            Enumerable.Range(1, 8).Select(value => new Party($"p{value}", (weights, plan) => Train(weights, plan, value, stopAt)));

        RoundSummary Train(ModelWeights weights, RoundPlan plan, int value, int stopAt)
        {
            if (plan.Round == stopAt)
            {
                stop.Cancel();
            }

            return Step(weights, plan, value);
        }
    }

    [Fact]
    public async Task Simulate_FailingTrainer_EndsTheRunOrOnlyItsRound()
    {
        var failure = new InvalidOperationException("no luck");
        Party[] parties = [.. Parties(), new Party("dan", (_, _) => throw failure)];

        var thrown = await FailureAsync(Federation.SimulateAsync(parties, Job(2), null, null, InTime), "The trainer of dan failed");
        var result = await Federation.SimulateAsync(parties, Job(2), new() { AcceptFailures = true }, null, InTime);

        Assert.Same(failure, thrown.InnerException);
        Assert.Equal(Mean * 0.75, result.Model!["w"][0], 1e-6);
        Assert.Contains(result.Warnings, text => text.StartsWith("dan was dropped from rounds 1 to 2", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("upload-deadline", "10s", "upload-deadline is set, but a simulation has no deadlines")]
    [InlineData("tenure", "3", "tenure is set, but a simulation elects no leaders")]
    [InlineData("on-party-lost", "wait", "on-party-lost is set, but a simulation never waits")]
    [InlineData("processes", "3", "processes is set, but a simulation starts no node processes")]
    [InlineData("layout", "plain", "LocalRunOptions.AllowPlain")]
    public Task Simulate_KeyOfTheProtocol_IsRefusedWithItsCause(string key, string value, string cause)
    {
        var job = Job(rounds: 1);
        job[key] = value;
        return FailureAsync(Federation.SimulateAsync(Parties(), job, null, null, InTime), cause);
    }

    [Fact]
    public async Task Simulate_OptionThatItCannotHonour_IsRefusedWithItsCause()
    {
        await RefusedAsync(new() { Spares = 1 }, "LocalRunOptions.Spares is set, but a simulation elects no leaders");
        await RefusedAsync(new() { HttpPort = 0 }, "LocalRunOptions.HttpPort is set, but a simulation has no server");
        await RefusedAsync(new() { Dropout = 1 }, "Give a probability from 0 to below 1");
        await RefusedAsync(new() { Dropout = 0.1 }, "each round of this job needs all of its parties");
        await FailureAsync(Federation.RunAsync(Parties(), Job(1), new() { Dropout = 0.1 }, null, InTime), "only a simulation drops");

        var sites = Names.Select(name => Party.FromTable(name, Folder.Write($"{name}.csv", "a,y\n1,0\n2,1\n")));
        var query = new JobOptions { ["task"] = "histogram", ["column"] = "a" };
        await FailureAsync(Federation.SimulateAsync(sites, query, null, null, InTime), "task is histogram, whose result depends on");

        static Task RefusedAsync(LocalRunOptions options, string cause) =>
            FailureAsync(Federation.SimulateAsync(Parties(), Job(1), options, null, InTime), cause);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(999)]
    [InlineData(1_000)]
    [InlineData(12_345)]
    public void PartyList_NumberedParties_AreDrawnInTheOrderOfTheirNames(int count)
    {
        var job = JobFile.Read(path: null, [$"parties={count}"]);
        var identities = new LocalIdentities(job, Folder.Path) { Parties = [new LocalParty("node-001", "trainer:in-process")] };
        var list = new PartyList(job, identities);

        var drawn = Enumerable.Range(0, count).Select(position => list.NameOf(list.AtPosition(position)));

        Assert.Equal(Enumerable.Range(1, count).Select(number => $"node-{number:D3}").Order(StringComparer.Ordinal), drawn);
    }

    [Theory]
    [InlineData(10, 10)]
    [InlineData(25, 10)]
    [InlineData(1_234, 7)]
    [InlineData(12_345, 1_000)]
    public void PartyList_PartsOfTheData_HaveTheNamesAndTheOrderOfARun(int count, int processes)
    {
        var job = JobFile.Read(path: null, [$"parties={count}", $"processes={processes}"]);
        var identities = new LocalIdentities(job, Folder.Path);
        var list = new PartyList(job, identities);
        string[] names = [.. Enumerable.Range(0, processes).SelectMany(identities.NamesOf)];

        var drawn = Enumerable.Range(0, count).Select(position => list.NameOf(list.AtPosition(position)));

        Assert.Equal(names, list);
        Assert.Equal(names.Order(StringComparer.Ordinal), drawn);
    }

    [Fact]
    public void PartyList_TenMillionParties_TakeNoMemory()
    {
        var job = JobFile.Read(path: null, ["parties=10000000", "fraction=0.0001"]);
        long before = GC.GetAllocatedBytesForCurrentThread();

        var list = new PartyList(job, new LocalIdentities(job, Folder.Path));

        Assert.Equal("node-010-999999", list.NameOf(list.AtPosition(9_999_999)));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
    }

    private static JobOptions Job(int rounds) =>
        new()
        {
            Start = new() { ["w"] = [0, 0] },
            Rounds = rounds,
            LearningRate = 0.5,
        };

    private static string BitsOf(FederationResult result) =>
        result.Model is { } model
            ? string.Join(' ', model.Names.SelectMany(name => model[name]).Select(BitConverter.SingleToInt32Bits))
            : result.Files["model.json"];

    private LocalRunOptions In(string folder) =>
        new()
        {
            Folder = Folder[folder],
            AllowPlain = true,
            MinK = 2,
        };

    private IReadOnlyList<ReportedRound> RoundsIn(string folder) =>
        RunReport.Read(Path.Combine(Folder[folder], RunReport.FileName))!.Rounds;
}
