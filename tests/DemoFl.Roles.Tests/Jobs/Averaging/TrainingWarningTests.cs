using System.Text.Json.Nodes;
using DemoFl.Coordinator.Checks;
using DemoFl.Coordinator.Reports;
using DemoFl.Node;

namespace DemoFl.Jobs.Tests;

/// <summary>Each mistake gives one warning in report.json, and its correct counterpart gives none.</summary>
[Slow]
public sealed class TrainingWarningTests
{
    private const string Unchanged = "no tensor of the model changed";

    [Theory]
    [InlineData("seed=1", Unchanged, 0f)]
    [InlineData("server-optimizer=adam", Unchanged, 0f, 0f, 0f)]
    [InlineData("averaging=clipped", Unchanged, 0f, 0f)]
    [InlineData("compress=8", Unchanged, 0f, 0f)]
    [InlineData("layout=plain", Unchanged, 0f, 0f)]
    [InlineData("server-optimizer=momentum", Unchanged, 1f, 0f, 0f)]
    [InlineData("seed=1", null, 0f, 1f, 0f)]
    [InlineData("seed=1", null, 1f, 0.001f, 0f, 0f)]
    public async Task Run_IdleRounds_WarnUnlessScheduledOrConverged(string setting, string? warning, params float[] steps) =>
        AssertWarning(warning, await RunAsync(ExternalJob.Of(500, $"rounds={steps.Length}", setting), _ => Moving(steps)));

    [Fact]
    public async Task Run_UpdatesCancel_DoesNotWarn() =>
        Assert.Empty(await RunAsync(ExternalJob.Of(1, "rounds=1"), party => Moving(party - 1)));

    [Theory]
    [InlineData(4.6, "stop-accuracy ends the run")]
    [InlineData(0.3, null)]
    public async Task Run_AccuracyTargetReachedAtOnce_WarnsIfTheLossContradictsIt(double loss, string? warning) =>
        AssertWarning(warning, await RunAsync(ExternalJob.Of(1, "stop-accuracy=0.8"), _ => Reporting(new(10, 10 * loss, 9, 10))));

    [Theory]
    [InlineData("""["coef"]""", PartyLossPolicy.Wait)]
    [InlineData("[]", PartyLossPolicy.Groups)]
    internal void Make_TrainerThatIsASolver_WaitsForALostParty(string buffers, PartyLossPolicy expected) =>
        Assert.Equal(expected, JobOf("coef", buffers, "parties=4").Rules.OnPartyLost);

    [Theory]
    [InlineData("bn1.var", "[]")]
    [InlineData("bn1.running_var", null)]
    [InlineData("fc_mean.weight", null)]
    public async Task Run_ServerOptimiserWithKnownBuffers_DoesNotWarn(string tensor, string? buffers) =>
        Assert.Empty(await RunAsync(JobOf(tensor, buffers, "rounds=1", "server-optimizer=adam"), _ => Moving(1)));

    [Theory]
    [InlineData("bn1.var")]
    [InlineData("codebook.ema_size")]
    public Task Run_ServerOptimiserWithUnlistedStatistics_IsRefused(string tensor) =>
        AssertRefusedAsync("the server optimiser would damage", JobOf(tensor, null, "rounds=1", "server-optimizer=adam"));

    [Fact]
    public Task Run_StrategyOvershootsARunningVariance_IsRefused() =>
        AssertRefusedAsync(
            "the strategy moves running statistics",
            JobOf("bn.running_var", null, "rounds=1") with
            {
                Strategy = new Scaled(() => 1.9f),
            }
        );

    [Theory]
    [InlineData(6, 1e6f, "the aggregation rule excluded outlier in every round")]
    [InlineData(2, 1e6f, null)]
    [InlineData(6, 1.1f * StubTrainer.Step, null)]
    public async Task Run_RuleAlwaysExcludesAParty_NamesItIfItIsUnusual(int rounds, float step, string? warning)
    {
        var job = ExternalJob.Of(1, "parties=5", "layout=plain", "rule=multi-krum:1", $"rounds={rounds}");
        await using var federation = await Federation.StartAsync(job);
        federation.JoinAll(Enumerable.Range(0, 4).Select(_ => StubTrainer.Steady()));
        federation.Join("outlier", StubTrainer.Moving((_, _) => step, 10));

        await federation.CompleteAsync();

        AssertWarning(warning, WarningsOf(federation.RunFile(RunReport.FileName)));
    }

    [Fact]
    public async Task Run_RuleCapsTheAggregate_Warns() =>
        AssertWarning(
            "a value of the model",
            await RunAsync(ExternalJob.Of(1, "layout=plain", "rule=median", "rounds=1"), _ => Moving(1e6f))
        );

    [Theory]
    [InlineData("bn.running_var", 0.5f, null)]
    [InlineData("weight", 1.9f, null)]
    [InlineData("weight", 0f, Unchanged)]
    public async Task Run_Strategy_WarnsIfItDiscardsTheUpdates(string tensor, float rate, string? warning) =>
        AssertWarning(
            warning,
            await RunAsync(JobOf(tensor, null, "rounds=2") with { Strategy = new Scaled(() => rate) }, _ => Moving(1, 1))
        );

    [Fact]
    public async Task Run_StrategyFails_KeepsItsMessageOutOfTheAbort()
    {
        int steps = 0;
        var strategy = new Scaled(() => ++steps == 1 ? throw new InvalidOperationException("row 7 is odd") : 1);
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, "rounds=1") with { Strategy = strategy });
        federation.JoinAll(Enumerable.Range(0, 3).Select(_ => Moving(1)));

        await federation.CompleteAsync();

        Assert.DoesNotContain(
            "row 7",
            Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Aborted>()).Reason,
            StringComparison.Ordinal
        );
        AssertWarning("the strategy failed: row 7 is odd", WarningsOf(federation.RunFile(RunReport.FileName)));
    }

    [Fact]
    public async Task Stop_LbfgsBetweenSteps_WarnsUntilTheRunIsCompleted()
    {
        using var owners = new TableOwners(classes: 2);
        await owners.RunAsync("solver=lbfgs", "rounds=2");
        Assert.Empty(WarningsOf(owners.ReportPath));

        await owners.StartAndStopAsync();
        AssertWarning("the fit was interrupted", WarningsOf(owners.ReportPath));

        await owners.RunAsync("rounds=3");
        Assert.Empty(WarningsOf(owners.ReportPath));
    }

    [Theory]
    [InlineData("seed=2", "this linear model is trained by SGD")]
    [InlineData("solver=sgd", null)]
    [InlineData("lr=0.05", null)]
    public async Task Run_LinearModelWithRounds_WarnsUnlessSgdIsAskedFor(string setting, string? warning)
    {
        using var owners = new TableOwners(classes: 2);

        await owners.RunAsync("rounds=1", setting);

        AssertWarning(warning, WarningsOf(owners.ReportPath));
    }

    [Theory]
    [InlineData(2_000, 32, "with thousands of parties")]
    [InlineData(2_000, 64, null)]
    [InlineData(1_000, 32, null)]
    public void Check_ManyParties_AdvisesTheWideRing(int count, int ring, string? warning)
    {
        var job = ExternalJob.Of(1, $"ring={ring}");
        var parties = new NodeId[count];
        var spec = (RoundSpec)new TrainingQuestion(default, 0.5, TrainingStage.Training).Order(job.Rules, new Round(1), [.. parties]);
        var state = new TrainingState(new byte[8], 1, new Sharing.ClipState(0.5, 0), null, null);
        var round = new CheckedRound(spec, parties, state, new SubjectStep(state, new RoundTotals(1, 0, 0, 0, 0)), 1, IsLast: false);

        AssertWarning(warning, [.. SettingChecks.Check(job, round).Select(found => found.Text)]);
    }

    private static void AssertWarning(string? start, string[] warnings)
    {
        if (start is null)
        {
            Assert.Empty(warnings);
        }
        else
        {
            Assert.StartsWith(start, Assert.Single(warnings), StringComparison.Ordinal);
        }
    }

    private static async Task AssertRefusedAsync(string reason, Job job)
    {
        await using var federation = await Federation.StartAsync(job);
        federation.JoinAll(Enumerable.Range(0, 3).Select(_ => Moving(1)));

        string outcome = await federation.FinishAsync(succeeded: false);

        Assert.Contains(reason, outcome, StringComparison.Ordinal);
        Assert.Empty(federation.Events.All.OfType<CoordinatorEvent.Committed>());
    }

    private static Job JobOf(string tensor, string? buffers, params string[] settings)
    {
        using var folder = new TemporaryFolder();
        Dictionary<string, string> metadata = buffers is null ? [] : new() { ["buffers"] = buffers };
        Safetensors.Write(folder["start"], new ParameterLayout([new TensorShape(tensor, [2])]), new float[2], metadata);
        return ExternalJob.Of(1, [$"start={folder["start"]}", .. settings]);
    }

    private static StubTrainer Moving(params float[] steps) =>
        new(
            (spec, model, _) =>
            {
                model.Span[0] += steps[spec.Details!.Index - 1];
                return Task.FromResult(StubTrainer.Result(10));
            }
        );

    private static StubTrainer Reporting(TrainingResult result) =>
        new(
            (_, model, _) =>
            {
                model.Span[0]++;
                return Task.FromResult(result);
            }
        );

    private static async Task<string[]> RunAsync(Job job, Func<int, ITrainer> trainerOf, int parties = 3)
    {
        await using var federation = await Federation.StartAsync(job);
        federation.JoinAll(Enumerable.Range(0, parties).Select(trainerOf));
        await federation.CompleteAsync();
        return WarningsOf(federation.RunFile(RunReport.FileName));
    }

    private static string[] WarningsOf(string report) =>
        [.. JsonNode.Parse(File.ReadAllText(report))!["warnings"]!.AsArray().GetValues<string>()];

    private sealed class Scaled(Func<float> rate) : IStrategy
    {
        public void Step(StrategyRound round, Span<float> model) => model[0] += rate() * round.Mean.Span[0];
    }
}
