using System.Numerics;

namespace DemoFl.Sharing.Tests;

public sealed class ExactEncodingTests
{
    private const int Length = 20_003,
        OtherLanes = 5;
    private static readonly Range[] Tensors = [0..1, 1..1, 1..10_000, 10_000..20_000, 20_000..Length];
    private static readonly double[] Scales = [3, 0, 1e-12, 2e5, 0];
    private static readonly float[] Zero = new float[Length];

    [Theory]
    [InlineData(3, RingWidth.Bits32, 1e-5)]
    [InlineData(10, RingWidth.Bits32, 1e-5)]
    [InlineData(100, RingWidth.Bits32, 1e-4)]
    [InlineData(100, RingWidth.Bits64, 1e-12)]
    internal void Apply_TensorsOfAnyScale_EqualsFloat64FedAvg(int parties, RingWidth ring, double bound)
    {
        var encoding = new ExactEncoding(parties, Tensors);
        var random = new Random(1);
        (float[] Delta, long Count)[] updates = [.. Enumerable.Range(0, parties).Select(p => (Draw(random), p == 0 ? 50_000L : 1_000))];
        long total = updates.Sum(u => u.Count);
        int[] limits = encoding.NextLimits(Sum(encoding, ring, updates, new int[Tensors.Length]).Lanes, Zero, 0);

        var (sum, lanes) = Sum(encoding, ring, updates, limits);
        var mean = new float[Length];
        encoding.Apply(sum, lanes, limits, (ulong)total, mean);

        Assert.Equal(0, encoding.Overflows(lanes));
        foreach (var tensor in Tensors)
        {
            double largest = updates.Sum(u => u.Count * (double)u.Delta[tensor].Select(Math.Abs).DefaultIfEmpty().Max()) / total;
            for (int i = tensor.Start.Value; i < tensor.End.Value; i++)
            {
                double expected = updates.Sum(u => u.Count * (double)u.Delta[i]) / total;
                double dither = updates.Sum(u => u.Count * DitherTests.StepOf(u.Delta[i]) / 2) / total;
                Assert.InRange(Math.Abs(mean[i] - expected), 0, (bound * largest) + dither + Math.ScaleB(Math.Abs(expected), -24));
            }
        }
    }

    [Theory]
    [InlineData(RingWidth.Bits32, 1)]
    [InlineData(RingWidth.Bits32, -1)]
    [InlineData(RingWidth.Bits64, 1)]
    [InlineData(RingWidth.Bits64, -1)]
    internal void Write_EveryPartyAtTheLimit_DoesNotWrapAround(RingWidth ring, float delta)
    {
        var encoding = new ExactEncoding(7, Tensors);
        int[] limits = [3, 3, 3, 3, 3];
        var (sum, lanes) = Sum(encoding, ring, [.. Enumerable.Repeat((Enumerable.Repeat(delta, Length).ToArray(), 8L), 7)], limits);
        var mean = new float[Length];

        encoding.Apply(sum, lanes, limits, 56, mean);

        Assert.Equal(0, encoding.Overflows(lanes));
        Assert.All(mean, value => Assert.Equal(delta, value));
    }

    [Fact]
    public void Write_OneValueBeyondItsLimit_MakesTheWholeSumUniform()
    {
        var encoding = new ExactEncoding(3, Tensors);
        float[] beyond = [MathF.BitIncrement(1), .. Zero[1..]];

        var (sum, lanes) = Sum(encoding, RingWidth.Bits32, [(Zero, 1), (beyond, 1), (Zero, 1)], new int[Tensors.Length]);

        // Chi-squared over the byte values: 255 degrees of freedom, and a false alarm once in 10^10.
        double expected = sum.ByteLength / 256.0;
        Assert.InRange(sum.Bytes.ToArray().CountBy(b => b).Sum(c => Math.Pow(c.Value - expected, 2) / expected), 125, 440);
        Assert.All(Enumerable.Range(0, OtherLanes), lane => Assert.InRange(BitOperations.PopCount((ulong)lanes.SignedAt(lane)), 6, 58));
        Assert.Equal(1, encoding.Overflows(lanes));
        Assert.Equal(5, encoding.NextLimits(lanes, Zero, 0)[0]);
    }

    [Fact]
    public void Write_TinyVariancesBesideAHugeOne_NeverTurnNegative()
    {
        var encoding = new ExactEncoding(3, [0..1_000]);
        float[] model = [1, .. Enumerable.Repeat(1e-3f, 999)],
            after = [3e5f, .. Enumerable.Repeat(1e-6f, 999)];
        var vector = new RingVector(RingWidth.Bits32, model.Length);
        var lanes = LanesOf(encoding);
        using var random = new SecureRounding();

        encoding.Write(model, after, 1, [22], random, dither: random, vector, lanes);
        encoding.Apply(vector, lanes, [22], 1, model);

        Assert.All(model[1..], variance => Assert.InRange(variance, 0, 0.006));
    }

    [Fact]
    public void WriteMagnitudes_ScalarsBetweenTwoPowersOfTwo_AreIndistinguishable()
    {
        Assert.Equal(Magnitudes(0.51f), Magnitudes(-1f));
        Assert.NotEqual(Magnitudes(0.51f), Magnitudes(0.5f));
    }

    [Theory]
    [InlineData(float.NaN, 0)]
    [InlineData(float.NaN, 5_000)]
    [InlineData(float.NegativeInfinity, 5_000)]
    [InlineData(1e30f, 5_000)]
    public void WriteMagnitudes_Diverged_Throws(float value, int index) =>
        Assert.Throws<NonFiniteUpdateException>(() => Magnitudes(value, index));

    [Fact]
    public void NextLimits_TensorThatDidNotMove_LeavesRoomForRoundingNoise()
    {
        var encoding = new ExactEncoding(3, Tensors);

        int[] limits = encoding.NextLimits(LanesOf(encoding), [1, .. Zero[1..]], count: 1024);

        Assert.Equal([10 - 18, -96, -96, -96, -96], limits);
    }

    private static RingVector LanesOf(ExactEncoding encoding) => new(RingWidth.Bits64, OtherLanes + encoding.LaneCount);

    private static float[] Draw(Random random) =>
        [.. Tensors.SelectMany((tensor, t) => Zero[tensor].Select(_ => (float)(Scales[t] * (random.NextDouble() - 0.5))))];

    private static byte[] Magnitudes(float value, int index = 0)
    {
        var encoding = new ExactEncoding(3, Tensors);
        var after = new float[Length];
        var lanes = LanesOf(encoding);
        after[index] = value;
        encoding.WriteMagnitudes(Zero, after, 1, lanes);
        return lanes.Bytes.ToArray();
    }

    private static (RingVector Sum, RingVector Lanes) Sum(
        ExactEncoding encoding,
        RingWidth ring,
        (float[] Delta, long Count)[] updates,
        int[] limits
    )
    {
        using var random = new SecureRounding();
        var sum = new RingVector(ring, Length);
        var total = LanesOf(encoding);
        foreach (var (delta, count) in updates)
        {
            var vector = new RingVector(ring, Length);
            var lanes = LanesOf(encoding);
            encoding.Write(Zero, delta, count, limits, random, dither: random, vector, lanes);
            sum.Add(vector);
            total.Add(lanes);
        }

        return (sum, total);
    }
}
