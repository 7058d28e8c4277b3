using DemoFl.Institution.Tests.Alliances;
using DemoFl.Institution.Tests.Servers;
using DemoFl.Node;

namespace DemoFl.Institution.Tests;

/// <summary>L-BFGS on the hosts that replicate a run.</summary>
[Slow]
public sealed class ReplicatedLinearFitTests : FolderTests
{
    private const int Classes = 2,
        Rounds = 200;

    /// <summary>A new coordinator restarts the search, so the final point varies within the convergence criterion.</summary>
    private const double Tolerance = 0.05;

    private static readonly SemaphoreSlim Turns = new(2);

    [Fact]
    public async Task Institutions_Lbfgs_AllKeepThePooledFit()
    {
        var job = JobOf(Alliance.Rules(Rounds));
        await using var alliance = await Alliance.StartAsync(3, _ => job, owner => TrainerOf(owner));

        await alliance.CompleteAsync();

        foreach (var member in alliance.Members)
        {
            var (_, reason) = await member.Institution.Completion;
            AssertFit(reason, member.Institution.NewestCheckpoint!, member.Institution.Best!.Value.Path);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Cluster_Lbfgs_AllKeepThePooledFit(bool failsOver)
    {
        await using var cluster = ServerCluster.Of(3, JobOf(Rules.Of(nodes: 3, Rounds)));
        await cluster.StartAllAsync();
        int owner = 0;
        cluster.Join(3, () => TrainerOf(owner++));
        List<int> running = [0, 1, 2];
        if (failsOver)
        {
            await cluster.Servers[0].AgreesOnAsync(4);
            int coordinator = cluster.Coordinator;
            await cluster.Servers[coordinator].StopAsync();
            running.Remove(coordinator);
        }

        await cluster.CompleteAsync(running);

        foreach (var host in running.Select(i => cluster.Servers[i]))
        {
            var (_, reason) = await host.Server.Completion;
            AssertFit(reason, host.Server.NewestCheckpoint!, Path.Combine(host.Folder, "best.safetensors"));
        }
    }

    private static void AssertFit(string reason, string checkpoint, string best)
    {
        Assert.EndsWith("the fit converged", reason, StringComparison.Ordinal);
        PooledFit.AssertEqual(Classes, checkpoint, Tolerance);
        PooledFit.AssertEqual(Classes, best, Tolerance);
    }

    private Job JobOf(CoordinatorRules rules)
    {
        PooledFit.WriteTables(Folder, Classes);
        var task = new TableTask(DemoFl.Tables.TableSchema.Parse(File.ReadAllBytes(Folder["schema.json"])));
        var model = task.Build(Models.Prepared("linear"));
        var lbfgs = rules with
        {
            Training = rules.Training with { Table = task.Hash },
            PreparationRounds = task.PreparationRounds,
            Options = new TrainingOptions(model.Layout.Tensors.Count) { IsLbfgs = true },
        };
        return Rules.JobOf(lbfgs, model) with { Table = task };
    }

    private TableTrainer TrainerOf(int owner) =>
        new($"n-{owner}", terms => Datasets.Load($"csv:{Folder[$"{owner}.csv"]},test=0", terms.Table!, DatasetLimits.None), Turns);
}
