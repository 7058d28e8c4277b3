using System.Numerics;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Tests.Statistics;

/// <summary>Guarantee P4 states what the separately summed words of an <see cref="ExactSum"/> reveal beyond the total.</summary>
public sealed class ExactSumCarryTests
{
    /// <summary>The powers of two that P4 names: the unit of each word.</summary>
    private static readonly int[] Units = [-128, -80, -32, 16, 64, 112];

    [Fact]
    public void Words_OfEqualTotals_DifferOnlyIfTheTruncatedTotalsDo()
    {
        Assert.NotEqual(SumOf(30_000, 30_000, 40_000), SumOf(70_000, 10_000, 20_000));
        Assert.Equal(SumOf(30_000, 30_000, 40_000), SumOf(65_000, 34_999, 1));
    }

    [Fact]
    public void Words_OfAnyParties_AreTheTruncatedTotalsAndNothingElse()
    {
        var random = new Random(1);
        double Draw() => Math.ScaleB(random.NextDouble() - 0.5, random.Next(-60, 150));
        for (int trial = 0; trial < 200; trial++)
        {
            double[] parties = [Draw(), Draw(), Draw(), Draw()];
            BigInteger[] totals = [.. Units.Select(unit => TruncatedTotal(parties, unit)), 0];

            var expected = Enumerable.Range(0, Units.Length).Select(word => (long)(totals[word] - (totals[word + 1] << 48)));

            Assert.Equal(expected, SumOf(parties));
        }
    }

    private static BigInteger TruncatedTotal(double[] parties, int unit) =>
        parties.Aggregate(BigInteger.Zero, (total, value) => total + new BigInteger(Math.Truncate(Math.ScaleB(value, -unit))));

    private static long[] SumOf(params double[] parties)
    {
        long[] total = new long[ExactSum.Words];
        foreach (double value in parties)
        {
            var sum = default(ExactSum);
            long[] words = new long[ExactSum.Words];
            sum.Add(value);
            sum.Write(words);
            total = [.. total.Zip(words, (one, other) => one + other)];
        }

        return total;
    }
}
