namespace DemoFl.Simulation;

/// <summary>Simulates mining time: exponentially distributed, with a mean proportional to the difficulty.</summary>
internal static class SimulatedWork
{
    /// <summary>The interval after which the block gets a new timestamp and a lower difficulty.</summary>
    public static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(400);

    /// <summary>Creates the next block and its mining time, which is negligible under voting.</summary>
    public static (BlockMessage.Found Title, TimeSpan Takes) Begin(LedgerCluster cluster, BlockMessage.Found before, SplitMix64 randomness)
    {
        long time = Math.Max(before.Time + 1, (long)cluster.Events.Now.TotalMilliseconds);
        ulong difficulty = LedgerScenario.Target.After(before, time);
        var title = new BlockMessage.Found(before.Block, before.Height + 1, randomness.Next256(), difficulty, time);
        if (!cluster.Scenario.IsProofOfWork)
        {
            return (title, randomness.BetweenMs(1, 5));
        }

        // At the initial difficulty, all parties together find one block per target interval.
        double mean =
            difficulty / (double)WorkTarget.First * cluster.Scenario.Common.Members * LedgerScenario.Target.Interval.TotalMilliseconds;
        return (title, TimeSpan.FromMilliseconds(-mean * Math.Log((randomness.Below(1_000_000) + 1) / 1_000_001.0)));
    }
}
