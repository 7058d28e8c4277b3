using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Node;

namespace DemoFl.Jobs.Tests;

/// <summary>Real federations of jobs with default settings, beside federated averaging in float64.</summary>
[Slow]
public sealed class ExactAveragingTests
{
    private static readonly long[] Counts = [50_000, 1_000, 1_000];

    [Theory]
    [InlineData("layout=masked", 3)]
    [InlineData("layout=plain", 3)]
    [InlineData("ring=64", 3)]
    [InlineData("layout=masked", 4096)]
    [InlineData("layout=rotating", 4096)]
    public async Task Run_UnequalPartiesAndScales_EqualsFedAvg(string setting, int tensors)
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(tensors, setting, "rounds=2"));
        StubTrainer[] trainers = [.. Counts.Select((count, party) => StubTrainer.Moving((_, i) => Delta(party, i), count))];

        federation.JoinAll(trainers);
        await federation.CompleteAsync();

        Assert.All(federation.CommittedModel(), (value, i) =>
            Assert.Equal(1, value / (2 * Counts.Select((count, party) => count * (double)Delta(party, i)).Sum() / Counts.Sum()), 1e-6)
        );
        Assert.All(trainers, trainer => Assert.Equal([new Round(1), new Round(2)], trainer.Calls));
        Assert.Equal([(1UL, true, null), (2UL, true, null)], Report(federation).Rounds.Select(r => (r.Round, r.IsExact, r.Clipping)));
    }

    [Fact]
    public async Task Run_VariancesOfUnscaledFeaturesInOneTensor_AreEachPrecise()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(2, "rounds=1"));
        float[] variances = [3e5f, 7e-6f, 1e-5f, 4e3f];

        federation.JoinAll(Counts.Select(count => StubTrainer.Moving((_, i) => variances[i], count)));
        await federation.CompleteAsync();

        Assert.All(federation.CommittedModel(), (value, i) => Assert.Equal(1, value / variances[i], 1e-5));
    }

    [Fact]
    public async Task Run_APartyOverflows_RepeatsTheRoundWithTheSameParties()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(2, "rounds=2", "parties=8", "fraction=0.5"));
        var members = new DemoFl.Tests.Member[8];
        for (int party = 0; party < members.Length; party++)
        {
            int self = party;
            members[party] = federation.Join(
                $"n-{party}",
                new StubTrainer(
                    (spec, parameters, _) =>
                    {
                        parameters.Span[0] += spec.Details!.Index == 2 && spec.Participants[0] == members[self].Id ? 4001 : 1;
                        return Task.FromResult(StubTrainer.Result(10));
                    }
                )
            );
        }

        await federation.CompleteAsync();

        var rounds = federation.Events.All.OfType<CoordinatorEvent.RoundStarted>().Select(m => m.Spec.Participants.ToArray()).ToArray();
        Assert.Equal(rounds[0], rounds[1]);
        Assert.Equal(rounds[2], rounds[3]);
        Assert.True(Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Aborted>()).IsOverflow);
        Assert.Equal([(1UL, 0), (3UL, 1)], Report(federation).Rounds.Select(r => (r.Round, r.Repeats)));
        Assert.Equal(1002, federation.CommittedModel()[0], 1e-3);
    }

    [Theory]
    [InlineData(0, RoundStage.Releasing, 2)]
    [InlineData(1, RoundStage.Releasing, 2)]
    [InlineData(2, RoundStage.Intersecting, 2)]
    [InlineData(2, RoundStage.Committing, 3)]
    internal async Task Run_ServerCrashes_ResumesExactly(ulong round, RoundStage stage, int kMin)
    {
        string rule = kMin < 3 ? "continue" : "auto";
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, "rounds=2", $"k-min={kMin}", $"on-party-lost={rule}"));
        var crash = federation.StrikeServerAsync(new Round(round), stage);
        federation.JoinAll(Counts.Select(count => StubTrainer.Moving((_, _) => 100, count)), (options, _) =>
            options with
            {
                Policy = new NodePolicy(MinKMin: kMin),
            }
        );
        await crash;

        await federation.ReviveServerAsync();
        await federation.CompleteAsync();

        Assert.Equal(200, federation.CommittedModel()[0], 1e-3);
        Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Calibrated>());
    }

    [Fact]
    public async Task Run_ExplicitBounds_ReportsWhatWasClippedAndWhere()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(3, "rounds=1", "clip=0.5"));

        federation.JoinAll(Counts.Select((count, party) => StubTrainer.Moving((_, i) => Delta(party, i), count)));
        await federation.CompleteAsync();

        var row = Assert.Single(Report(federation).Rounds);
        Assert.Equal((false, 6UL, 49_000UL), (row.IsExact, row.Clipping!.Values, row.Clipping.ExcessExamples));
        Assert.Equal(new Dictionary<string, ulong> { ["t2"] = 6 }, row.Clipping.Tensors);
        Assert.Contains(
            "6 values were clipped at 0.5 (6 in t2); 49,000 examples above max-samples = 1,000 had no weight",
            EventWords.Of(Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Clipped>())),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Run_Compressed_AttributesEveryClippedValueToATensor()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(8, "rounds=1", "compress=8"));

        federation.JoinAll(Counts.Select((count, party) => StubTrainer.Moving((_, i) => Delta(party, i), count)));
        await federation.CompleteAsync();

        var clipping = Assert.Single(Report(federation).Rounds).Clipping!;
        Assert.NotEmpty(clipping.Tensors);
        Assert.Equal((long)clipping.Values, clipping.Tensors.Sum(t => (long)t.Value));
    }

    /// <summary>The first range is 0.5 / 64 for a rotated value, so a change of 0.005 has an eighth of its values clipped.</summary>
    [Theory]
    [InlineData("rounds=3", 0.005f, 0.005f, "")]
    [InlineData("rounds=1", 0.003f, 0.003f, "")]
    [InlineData("rounds=1", 0.005f, 0.005f, "1")]
    [InlineData("rounds=2 clip-max=0.5", 0.005f, 0.005f, "1 2")]
    [InlineData("rounds=2 clip-max=0.5 max-samples=999", 0.003f, 0.003f, "1")]
    [InlineData("rounds=2", 0.05f, 0.05f, "1 2")]
    [InlineData("rounds=2", 0.05f, 0f, "1 2")]
    public async Task Run_Compressed_WarnsOnlyOfClippingThatIsNotMadeUpFor(string settings, float small, float large, string warned)
    {
        using var folder = new TemporaryFolder();
        var layout = new ParameterLayout([new TensorShape("small", [4096]), new TensorShape("large", [7, 4096])]);
        Safetensors.Write(folder["start"], layout, new float[layout.Length]);
        var job = ExternalJob.Of(1, ["compress=8", $"start={folder["start"]}", .. settings.Split(' ')]);
        await using var federation = await Federation.StartAsync(job);

        federation.JoinAll(Enumerable.Range(0, 3).Select(party => StubTrainer.Moving((_, i) => i < 4096 ? small : large, 1000)));
        await federation.CompleteAsync();

        Assert.NotEqual(0UL, Report(federation).Rounds[0].Clipping!.Values);
        var events = federation.Events.All.OfType<CoordinatorEvent.Clipped>().ToList();
        Assert.Equal(1UL, events[0].Round.Value);
        Assert.Equal(warned, string.Join(' ', events.Where(e => EventWords.Of(e).Length > 0).Select(e => e.Round.Value)));
    }

    [Fact]
    public async Task Run_ClippedRounds_NameTheTensorsThatAllClipped()
    {
        var job = ExternalJob.Of(3, "rounds=1");
        await using var federation = await Federation.StartAsync(job with { Rules = job.Rules with { Options = null } });

        federation.JoinAll(Counts.Select((count, party) => StubTrainer.Moving((_, i) => Delta(party, i), count)));
        await federation.CompleteAsync();

        var clipping = Assert.Single(Report(federation).Rounds).Clipping!;
        Assert.Equal(new Dictionary<string, ulong> { ["t2"] = 6 }, clipping.Tensors);
        Assert.Equal((ulong)Counts.Sum(count => Math.Max(0, count - 1_000)), clipping.ExcessExamples);
    }

    [Fact]
    public async Task Run_Standardized_WeightsColumnMeansByTrueCounts()
    {
        string[] settings =
        [
            "data=generated:classes=2,size=4,shift=0,train=20,test=10",
            "model=softmax",
            "standardize=true",
            "parties=3",
            "rounds=1",
        ];
        await using var federation = await Federation.StartAsync(JobFactory.Make(JobFile.Read(null, [.. settings, "heartbeat=30s"])));
        using var turns = new SemaphoreSlim(2);

        federation.JoinAll(
            new (int Count, float Value)[] { (8_000, 10), (1_000, 0), (1_000, 0) }.Select(p => new EmbeddedTrainer(
                "party",
                new Dataset(new InputShape(1, 4, 4), 2, [.. Enumerable.Repeat(p.Value, 16 * p.Count)], new int[p.Count]),
                turns
            ))
        );
        await federation.CompleteAsync();

        Assert.Equal(8, federation.CommittedModel()[0], 1e-6);
        Assert.Equal([1UL, 2, 3], Report(federation).Rounds.Select(r => r.Round));
    }

    [Theory]
    [InlineData(0, null, true)]
    [InlineData(1, null, false)]
    [InlineData(1, false, false)]
    [InlineData(1, true, true)]
    public void After_StoredRun_KeepsItsEncoding(int committed, bool? stored, bool isExact)
    {
        var history = stored is { } exact ? new TrainingHistory(exact) : null;

        var next = TrainingSchedule.After(ExternalJob.Of(1).Rules, committed, default, 0.5, null, history);

        Assert.Equal(isExact, ((TrainingQuestion)((NextStep.Ask)next).Question).Details!.IsExact);
    }

    private static RunReport Report(Federation federation) => RunReport.Read(federation.RunFile(RunReport.FileName))!;

    private static float Delta(int party, int index) =>
        (party + 1)
        * (index / 2 % 3) switch
        {
            0 => 1e-9f,
            1 => -0.01f,
            _ => 2e5f,
        };
}
