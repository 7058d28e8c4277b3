namespace DemoFl.Privacy.Tests.Noise;

[Slow]
public sealed class DiscreteGaussianTests
{
    private const int Draws = 100_000;

    /// <summary>Chi-squared over 17 equal-width cells exceeds 52 for one seed in 100,000. The seed is fixed.</summary>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    [InlineData(50, 25)]
    [InlineData(100_000, 50_000)]
    public void Draw_ManyTimes_HasTheKnownProbabilities(uint deviation, int cell)
    {
        const int Edge = 8;
        var noise = new DiscreteGaussian(deviation);
        var draws = Seeded(deviation);
        long[] seen = new long[(2 * Edge) + 1];
        for (int i = 0; i < Draws; i++)
        {
            seen[CellOf(noise.Draw(draws)) + Edge]++;
        }

        double[] expected = new double[seen.Length];
        for (long x = -12 * deviation; x <= 12 * deviation; x++)
        {
            expected[CellOf(x) + Edge] += Math.Exp(-(double)x * x / (2.0 * deviation * deviation));
        }

        double all = expected.Sum();
        Assert.InRange(seen.Zip(expected, (s, e) => Math.Pow(s - (e / all * Draws), 2) / Math.Max(e / all * Draws, 1e-3)).Sum(), 0, 52);

        int CellOf(long x) => (int)Math.Clamp(Math.Round((double)x / cell), -Edge, Edge);
    }

    /// <summary>The standard deviations that leaders use are too large for a frequency test of single values.</summary>
    [Theory]
    [InlineData(1u << 22)]
    [InlineData(DiscreteGaussian.MostDeviation)]
    public void Draw_OfALargeDeviation_HasTheKnownMoments(uint deviation)
    {
        var noise = new DiscreteGaussian(deviation);
        var draws = Seeded(5);
        double[] drawn = [.. Enumerable.Range(0, Draws).Select(_ => (double)noise.Draw(draws) / deviation)];
        Assert.InRange(drawn.Average(), -0.015, 0.015);
        Assert.InRange(drawn.Average(x => x * x), 0.98, 1.02);
        Assert.InRange(drawn.Average(x => x * x * x * x), 2.85, 3.15);
        Assert.InRange(drawn.Count(x => Math.Abs(x) > 1.96) / (double)Draws, 0.047, 0.053);
    }

    /// <summary>The low bits are uniform, so unlike floating-point noise they do not leak the underlying sum.</summary>
    [Fact]
    public void Draw_OfALargeDeviation_HasEveryLastDigitAsOften()
    {
        var noise = new DiscreteGaussian(1 << 22);
        var draws = Seeded(6);
        long[] seen = new long[16];
        for (int i = 0; i < Draws; i++)
        {
            seen[noise.Draw(draws) & 15]++;
        }

        Assert.InRange(seen.Sum(s => Math.Pow(s - (Draws / 16.0), 2) / (Draws / 16.0)), 0, 50);
    }

    private static RandomDraws Seeded(uint seed) => new(new KeyedBytes([.. Enumerable.Repeat((byte)seed, 32)], []).Fill, ahead: 4096);
}
