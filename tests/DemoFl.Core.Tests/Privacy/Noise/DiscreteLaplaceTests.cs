namespace DemoFl.Privacy.Tests.Noise;

public sealed class DiscreteLaplaceTests
{
    private const int Draws = 60_000;

    /// <summary>
    /// P(x) = (1 - q) / (1 + q) * q^|x| with q = exp(-epsilon). Chi-squared over 13 cells exceeds 45 for one seed in 100,000. The seed is
    /// fixed.
    /// </summary>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(1, 3)]
    [InlineData(3, 2)]
    [InlineData(2, 7)]
    public void Draw_ManyTimes_HasTheKnownProbabilities(uint numerator, uint denominator)
    {
        const int Edge = 6;
        var noise = new DiscreteLaplace(numerator, denominator);
        var draws = Seeded(numerator * 100 + denominator);
        long[] seen = new long[(2 * Edge) + 1];
        for (int i = 0; i < Draws; i++)
        {
            seen[Math.Clamp(noise.Draw(draws), -Edge, Edge) + Edge]++;
        }

        double q = Math.Exp(-noise.Epsilon),
            distance = 0;
        for (int x = -Edge; x <= Edge; x++)
        {
            double share = Math.Abs(x) == Edge ? Math.Pow(q, Edge) / (1 + q) : (1 - q) / (1 + q) * Math.Pow(q, Math.Abs(x));
            distance += Math.Pow(seen[x + Edge] - (share * Draws), 2) / (share * Draws);
        }

        Assert.InRange(distance, 0, 45);
    }

    /// <summary>The bound must hold, and be tight enough for counts to be revealed.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(20)]
    public void Bound_OfSums_IsReachedAsSeldomAsItSays(int parties)
    {
        const int Sums = 10_000;
        var noise = new DiscreteLaplace(1, 1);
        var draws = Seeded(7);
        long bound = noise.Bound(parties, rarity: 100);
        int reached = Enumerable.Range(0, Sums).Count(_ => Enumerable.Range(0, parties).Sum(_ => noise.Draw(draws)) >= bound);
        Assert.InRange(reached, 1, Sums / 100);
    }

    [Fact]
    public void Below_ABoundThatDividesNothing_IsEvenlySpread()
    {
        var draws = Seeded(3);
        long[] seen = new long[7];
        for (int i = 0; i < 70_000; i++)
        {
            seen[draws.Below(7)]++;
        }

        Assert.All(seen, s => Assert.InRange(s, 9_500, 10_500));
    }

    [Fact]
    public void Draw_FromTheSystemsSource_IsBothSidesOfZero()
    {
        var draws = new RandomDraws(System.Security.Cryptography.RandomNumberGenerator.Fill);
        long[] drawn = [.. Enumerable.Range(0, 1_000).Select(_ => SmallestCount.Noise.Draw(draws))];
        Assert.Contains(drawn, d => d < 0);
        Assert.Contains(drawn, d => d > 0);
    }

    private static RandomDraws Seeded(uint seed) => new(new KeyedBytes([.. Enumerable.Repeat((byte)seed, 32)], []).Fill);
}
