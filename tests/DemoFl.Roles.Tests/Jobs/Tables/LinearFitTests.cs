using System.Globalization;
using DemoFl.Coordinator.Events;
using DemoFl.Node;

namespace DemoFl.Jobs.Tests;

[Slow]
public sealed class LinearFitTests
{
    private const string Linear = "schema: s.json\nmodel: linear\n";

    [Theory]
    [InlineData(0, "masked")]
    [InlineData(2, "masked")]
    [InlineData(3, "plain")]
    public async Task Run_DefaultsAndOwnersWithOneClass_EqualsThePooledFit(int classes, string layout)
    {
        using var owners = new TableOwners(classes);

        var report = await owners.RunAsync($"layout={layout}");

        Assert.EndsWith("the fit converged", report.Reason, StringComparison.Ordinal);
        PooledFit.AssertEqual(classes, report.Best!);
        PooledFit.AssertEqual(classes, report.Checkpoint!);
    }

    [Fact]
    public async Task Resume_UnconvergedFit_KeepsItsSolverAndConverges()
    {
        using var owners = new TableOwners(classes: 2);
        Assert.Contains("has not converged", (await owners.RunAsync("solver=lbfgs", "rounds=4")).Reason, StringComparison.Ordinal);

        PooledFit.AssertEqual(2, (await owners.RunAsync("rounds=60")).Best!);
    }

    [Fact]
    public async Task Best_UnconvergedRegression_IsOutrankedAfterAFallbackToSgd()
    {
        using var owners = new TableOwners(classes: 0);
        var report = await owners.RunAsync("solver=lbfgs", "rounds=4");
        double score = double.Parse(Safetensors.Read(report.Best!).Metadata["score"], CultureInfo.InvariantCulture);

        var sgd = new Judgement(0.5, double.NaN);

        Assert.True(sgd.IsBetterThan(sgd with { Score = score }));
    }

    [Fact]
    public async Task Resume_WithFewerRows_SaysHowManyWereFitted()
    {
        using var owners = new TableOwners(classes: 2);
        await owners.RunAsync("solver=lbfgs", "rounds=2");
        owners.RemoveRows(100);

        Assert.EndsWith("the fit converged on only 800 of 900 training rows", (await owners.RunAsync()).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Resume_SgdRunWithADefaultJob_KeepsItsSolverAndRounds()
    {
        using var owners = new TableOwners(classes: 2);
        await owners.RunAsync("rounds=2");

        var report = await owners.RunAsync();

        Assert.Equal(("10 rounds committed", new TaskProgress(10, 10)), (report.Reason, report.Rounds[^1].Progress));
    }

    [Fact]
    public async Task Resume_LbfgsRunWithTenRounds_PlansTen()
    {
        using var owners = new TableOwners(classes: 2);
        await owners.RunAsync("solver=lbfgs", "rounds=2");

        Assert.Equal(new TaskProgress(10, 10), (await owners.RunAsync("rounds=10")).Rounds[^1].Progress);
    }

    [Fact]
    public async Task Run_CustomTrainer_FallsBackToSgd()
    {
        using var owners = new TableOwners(classes: 2);
        Federation? run = null;
        owners.Started = federation =>
        {
            run = federation;
            federation.Join("own", StubTrainer.Steady());
            return Task.CompletedTask;
        };

        var report = await owners.RunAsync("parties=4", "on-party-lost=continue");

        Assert.Equal("10 rounds committed", report.Reason);
        Assert.Equal(4, run!.Events.All.OfType<CoordinatorEvent.Committed>().ElementAt(^2).Intersection);
        Assert.StartsWith(
            "Warning: the run uses solver sgd instead of lbfgs, because own has a custom trainer",
            EventWords.Of(Assert.Single(run.Events.All.OfType<CoordinatorEvent.SgdFallback>())),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Run_CustomTrainerThatCannotPrepareTheTable_IsLeftOutIfAnySitesWillDo()
    {
        using var owners = new TableOwners(classes: 2);
        owners.Started = federation => Task.FromResult(federation.Join("own", StubTrainer.Steady()));

        var report = await owners.RunAsync("parties=4", "sites=any");

        PooledFit.AssertEqual(2, report.Best!);
        Assert.Contains("own is left out", File.ReadAllText(owners.ReportPath), StringComparison.Ordinal);
        Assert.Contains("new job with on-party-lost: continue", File.ReadAllText(owners.ReportPath), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Join_CustomTrainerAfterAGradientRound_IsRejectedWithTheReason()
    {
        using var owners = new TableOwners(classes: 2);
        await owners.RunAsync("solver=lbfgs", "rounds=1");
        owners.Started = async federation =>
        {
            var late = federation.Join("custom", StubTrainer.Steady());
            var refused = await Assert.ThrowsAsync<NodeRefusedException>(() => late.Completion.WaitAsync(RunningServer.Patience));
            Assert.Contains("the run has begun with solver lbfgs", refused.Message, StringComparison.Ordinal);
        };

        PooledFit.AssertEqual(2, (await owners.RunAsync()).Best!);
    }

    [Theory]
    [InlineData("parties: 4", true, 200)]
    [InlineData("solver: lbfgs\nclass-weights: 1/5", true, 200)]
    [InlineData("solver: sgd", false, 10)]
    [InlineData("rounds: 30", false, 30)]
    [InlineData("lr: 0.05", false, 10)]
    [InlineData("compress: 8", false, 10)]
    [InlineData("epsilon: 1", false, 20)]
    public void Parse_Solver_FollowsWhatWasSetAndSurvivesListingAllKeys(string text, bool isLbfgs, int rounds)
    {
        var job = JobFile.Parse(Linear + text, []);
        var again = JobFile.Read(null, [.. job.Texts.Select(t => $"{t.Key}={t.Value}")]);

        Assert.All([job, again], j => Assert.Equal((isLbfgs, rounds), (j.IsLbfgs, j.Rounds)));
    }

    [Theory]
    [InlineData("lr=0.1", "lr is set, but does not apply to solver lbfgs")]
    [InlineData("model=mlp:8", "solver is lbfgs, which needs model linear")]
    public void Parse_LbfgsWithAKeyThatItCannotHonour_IsRefused(string setting, string message) =>
        Assert.StartsWith(
            message,
            Assert.Throws<SettingsException>(() => JobFile.Parse(Linear, ["solver=lbfgs", setting])).Message,
            StringComparison.Ordinal
        );
}
