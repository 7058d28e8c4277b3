namespace DemoFl.Simulation.Tests;

/// <summary>Under any faults and few Byzantine parties, honest parties keep one valid chain. With too many, they detect the fork.</summary>
[Slow]
public class LedgerTests
{
    private static readonly int Seeds = Effort.Of(40, 100);

    [Fact]
    [Trait("Seeds", "Shifted")]
    public void Run_ManySeeds_BreaksNoPromise() => Parallel.For(TestSeeds.First, TestSeeds.First + Seeds, seed =>
        {
            var run = LedgerSimulations.Run(LedgerScenario.From((ulong)seed));
            Assert.True(run.Violation is null, $"{run}\nTo repeat: scripts/verify simulate --ledger --seed {seed}");
        });

    /// <summary>With half the parties Byzantine and repeated partitions, some ledgers fork, and every fork is detected.</summary>
    [Fact]
    public void Run_HalfOfThePartiesByzantine_DetectsTheFork()
    {
        long split = 0;
        for (int seed = 0; seed < 60 && (seed < Effort.Of(20, 60) || split == 0); seed++)
        {
            var common = ConsensusScenario.From((ulong)seed) with { Members = 4, Faults = ConsensusFaults.Cuts };
            var run = LedgerSimulations.Run(new LedgerScenario(common, Liars: 2, IsProofOfWork: false));
            Assert.True(run.Violation is null, $"{run}");
            split += run.Tally.Of(LedgerCluster.FoundOut);
        }

        Assert.True(split > 0);
    }

    /// <summary>A majority of the hash power can mine a private chain and revert blocks that others considered final.</summary>
    [Fact]
    public void Run_MostWorkIsSecret_IsSeenByWhatIsOverturned()
    {
        long overturned = 0;
        Parallel.For(0, 20, seed =>
        {
            var common = ConsensusScenario.From((ulong)seed) with { Members = 5, Faults = ConsensusFaults.None };
            Interlocked.Add(
                ref overturned,
                LedgerSimulations.Run(new LedgerScenario(common, Liars: 4, IsProofOfWork: true)).Tally.Of(nameof(BlockEffect.Overturned))
            );
        });
        Assert.True(overturned > 0);
    }

    /// <summary>The campaign must actually inject every kind of fault.</summary>
    [Fact]
    public void Run_ManySeeds_InjectsEveryFault()
    {
        var tally = new Campaign(Subject.Ledger, keepsGoing: true).Run(0, 49, TimeSpan.MaxValue, 1, CancellationToken.None).Tally;
        foreach (
            string what in new[]
            {
                "LostMessages",
                "DoubledMessages",
                "Cuts",
                "Crashes",
                "Pauses",
                "gone for good",
                "liars",
                nameof(BlockEffect.Caught),
            }
        )
        {
            Assert.True(tally.Of(what) > 0, $"{what} never happened");
        }
    }
}
