namespace DemoFl.Simulation.Tests;

/// <summary>Institutions that agree without a server keep what Raft promises, whatever goes wrong.</summary>
[Slow]
public class ConsensusTests
{
    private static readonly int Seeds = Effort.Of(40, 100);

    [Fact]
    [Trait("Seeds", "Shifted")]
    public void Run_ManySeeds_BreaksNoPromise() => Parallel.For(TestSeeds.First, TestSeeds.First + Seeds, seed =>
    {
        var run = ConsensusSimulations.Run(ConsensusScenario.From((ulong)seed));
        Assert.True(run.Violation is null, $"{run}\nTo repeat: scripts/verify simulate --consensus --seed {seed}");
    });

    /// <summary>A fault that never happens is never survived.</summary>
    [Fact]
    public void Run_ManySeeds_InjectsEveryFault()
    {
        var tally = new Campaign(Subject.Consensus, keepsGoing: true).Run(0, 49, TimeSpan.MaxValue, 1, CancellationToken.None).Tally;
        foreach (var fault in new[] { ConsensusFaults.LostMessages, ConsensusFaults.DoubledMessages, ConsensusFaults.Cuts, ConsensusFaults.Crashes, ConsensusFaults.Pauses })
        {
            Assert.True(tally.Of($"{fault}") > 0, $"{fault} never happened");
        }

        Assert.True(tally.Of("ballots won") > 50);
        Assert.True(tally.Of($"{ConsensusFaults.RestoredDisks}") > 0);
        Assert.True(tally.Of("gone for good") > 0);
        Assert.True(tally.Of("models fetched") > 50);
        Assert.All(["voters added", "voters removed", "handovers", "configurations in any order"], e => Assert.True(tally.Of(e) > 0, e));
    }

    [Fact]
    public void Run_SameSeedTwice_HasTheSameTrace()
    {
        static Hash256 TraceOf(ulong seed)
        {
            var trace = new Trace(hashed: true);
            ConsensusSimulations.Run(ConsensusScenario.From(seed), trace);
            return trace.Digest;
        }

        var first = TraceOf(0);
        for (ulong seed = 0; seed < 10; seed++)
        {
            var next = TraceOf(seed + 1);
            Assert.Equal(first, TraceOf(seed));
            Assert.NotEqual(first, next);
            first = next;
        }
    }
}
