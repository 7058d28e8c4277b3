using DemoFl.Institution.Tests.Alliances;
using DemoFl.Institution.Tests.Servers;

namespace DemoFl.Institution.Tests;

/// <summary>Exact averaging, the best model and early stopping on the hosts that replicate a run.</summary>
[Slow]
public sealed class ReplicatedEvaluationTests
{
    private static readonly TrainingOptions Options = new(Rules.Model.Layout.Tensors.Count) { PartiesEvaluate = true, Patience = 2 };

    [Theory]
    [InlineData(MetricSource.Validation, 5)]
    [InlineData(MetricSource.Training, 4)]
    internal async Task Institutions_Patience_AllStopAndKeepTheBestModel(MetricSource source, int rounds)
    {
        var job = JobOf(Layout.Rotating, 10, Options);
        await using var alliance = await Alliance.StartAsync(3, _ => job, _ => new ValidatingTrainer(5_000, source, true));

        await alliance.CompleteAsync();

        Assert.All(alliance.Members, m => Assert.Equal(rounds, m.Model()[0], 1e-4));
        Assert.All(alliance.Members, m => Assert.Equal(2, Safetensors.Read(m.Institution.Best!.Value.Path).Values[0], 1e-4));
    }

    [Fact]
    public async Task Institutions_NobodyCanEvaluateTheFinalModel_AllFinishAndOneAloneAfterARestart()
    {
        var job = JobOf(Layout.Rotating, 1, Options with { EvaluateEvery = 1 });
        await using var alliance = await Alliance.StartAsync(3, _ => job, _ => new ValidatingTrainer(1, MetricSource.Training, false));

        await alliance.CompleteAsync();

        Assert.All(alliance.Members, m => Assert.Equal(1, m.Model()[0], 1e-4));

        await Task.WhenAll(alliance.Members.Select(m => m.StopAsync()));
        await alliance.StartAsync(0);
        await alliance.CompleteAsync(0);
        Assert.Contains("did not evaluate", (await alliance.Members[0].Institution.Completion).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(MetricSource.Validation, 10)]
    [InlineData(MetricSource.Training, 10)]
    [InlineData(MetricSource.Validation, 2)]
    internal async Task Cluster_PartiesValidate_KeepsTheBestModel(MetricSource source, int rounds)
    {
        await using var cluster = ServerCluster.Of(3, JobOf(Layout.Masked, rounds, Options));
        await cluster.StartAllAsync();
        cluster.Join(3, () => new ValidatingTrainer(5_000, source, true));

        await cluster.CompleteAsync(0, 1, 2);

        Assert.All(cluster.Servers, s => Assert.Equal(2, Safetensors.Read(Path.Combine(s.Folder, "best.safetensors")).Values[0], 1e-4));
        Assert.All(cluster.Servers, s => Assert.True(File.Exists(s.Server.NewestCheckpoint), s.Server.NewestCheckpoint));
    }

    private static Job JobOf(Layout layout, int rounds, TrainingOptions options) =>
        Rules.JobOf((layout == Layout.Rotating ? Alliance.Rules(rounds) : Rules.Of(nodes: 3, rounds)) with { Options = options }) with
        {
            Start = new float[Rules.Model.Layout.Length],
        };
}
