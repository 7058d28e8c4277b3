using System.Collections.Immutable;
using DemoFl.Learning;

namespace DemoFl.Ledger.Tests;

/// <summary>The arithmetic of terms of version 5. Stored ledgers verify only while it stays the same, bit for bit.</summary>
public sealed class AdaptiveStepTests
{
    private static readonly LedgerTerms Terms = new()
    {
        Holders = [.. "abcde".Select(name => new LedgerHolder($"{name}", []))],
        Columns = 3,
        Classes = 2,
        LearningRate = 0.1,
        L2Penalty = 0.5,
        RateSchedule = LearningRateSchedule.Adaptive,
        BoundedColumns = [0],
    };

    /// <summary>The expected weights are from the same formulas in Python.</summary>
    [Fact]
    public void Next_ThreeBlocks_GivesThePinnedWeights()
    {
        var terms = Terms with { Epsilon = 8 };
        var step = AdaptiveStep.Begin(terms);
        long[] weights = new long[4];
        for (long block = 1; block <= 3; block++)
        {
            long[] sum = [7_000_000 * block, -3_000_000, 11, 5_000_000 - (4_000_000 * block)];
            (step, weights) = step.Next(terms, block, weights, new RuleOutcome(sum, 3, []));
        }

        long[] expected = [-562554344, 84077450, -600, 50795816];
        Assert.Equal(expected, weights);
    }

    [Fact]
    public void Aggregate_LongVectorInTheHonestDirection_IsClippedToTwiceTheMedian()
    {
        ImmutableArray<long>[] vectors =
        [
            [3, 4],
            [-4, 3],
            [3L << 40, 4L << 40],
        ];
        long[] expected = [3 + 6, 4 + 8];
        Assert.Equal(expected, AdaptiveStep.Aggregate(Terms.Rule, vectors).Sum);
    }

    [Theory]
    [InlineData(VectorUnits.Most)]
    [InlineData(-VectorUnits.Most)]
    [InlineData(63L)]
    public void Scales_ForgedStatisticsOfAMinority_AreIgnored(long forged)
    {
        // The mean is 2^-2, and the standard deviation 2^(1 - 5).
        ImmutableArray<long> honest = [(1L << 36) + 5, 0, 0, 0];
        var (scales, _) = ColumnScales.Of(Terms, [honest, [forged, 0, 0, 0], honest]);
        Assert.Equal((0, 0.25, 0.0625), Assert.Single(scales.Columns));
    }
}
