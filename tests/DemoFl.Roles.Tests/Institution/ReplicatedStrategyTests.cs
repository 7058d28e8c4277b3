using DemoFl.Institution.Tests.Servers;

namespace DemoFl.Institution.Tests;

[Slow]
public sealed class ReplicatedStrategyTests
{
    /// <summary>More than a log entry holds.</summary>
    private const int BytesPerRound = 300_001;

    [Fact]
    public async Task Cluster_Failover_KeepsALargeMemoryThatGrows()
    {
        var gate = new Gate(new Round(2));
        var strategy = new Growing();
        await using var cluster = ServerCluster.Of(3, Rules.JobOf(Rules.Of(nodes: 3, rounds: 3)) with { Strategy = strategy });
        await cluster.StartAllAsync();
        cluster.Join(3, gate.Trainer);
        await cluster.Servers[0].AgreesOnAsync(1);
        int dead = cluster.Coordinator;

        await cluster.Servers[dead].StopAsync();
        gate.Open();
        await cluster.CompleteAsync([.. Enumerable.Range(0, 3).Except([dead])]);

        Assert.Equal(3 * BytesPerRound, strategy.LastLength);
    }

    private sealed class Growing : IStrategy
    {
        public int LastLength { get; private set; }

        public void Step(StrategyRound round, Span<float> model)
        {
            model[0] += round.Mean.Span[0];
            round.Memory = [.. round.Memory, .. new byte[BytesPerRound]];
            LastLength = round.Memory.Length;
        }
    }
}
