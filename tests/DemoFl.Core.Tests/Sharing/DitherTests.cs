namespace DemoFl.Sharing.Tests;

public sealed class DitherTests
{
    private const int Length = 2_003;

    /// <summary>An update of 3e-6 is 25 float32 steps of a weight between 1 and 2.</summary>
    private const int MaxSteps = 25;

    private static readonly double Step = Math.ScaleB(1, -23);
    private static readonly long[] Counts = [52_361, 187_633, 411_007];

    /// <summary>A server that knows the counts looks for the three updates whose weighted sum is nearest to the revealed one.</summary>
    [Theory]
    [InlineData(RingWidth.Bits32, false, 0.9, 1)]
    [InlineData(RingWidth.Bits32, true, 0, 0.01)]
    [InlineData(RingWidth.Bits64, false, 0.9, 1)]
    [InlineData(RingWidth.Bits64, true, 0, 0.01)]
    internal void Write_TinyUpdatesOfThreeParties_CanBeTakenApartOnlyWithoutDither(RingWidth ring, bool dithers, double least, double most)
    {
        var random = new Random(1);
        var encoding = new ExactEncoding(3, [0..Length]);
        float[] before = [.. Enumerable.Range(0, Length).Select(_ => 1.1f + (0.8f * random.NextSingle()))];
        int[][] steps = [.. Counts.Select(_ => before.Select(_ => random.Next(-MaxSteps, MaxSteps + 1)).ToArray())];
        const int Limit = 5; // As NextLimits sets it: 16 times the sum of the rounded magnitudes.
        var sum = new RingVector(ring, Length);
        var bytes = new Seeded();
        foreach (var (count, own) in Counts.Zip(steps))
        {
            float[] after = [.. before.Select((value, i) => (float)(value + (own[i] * Step)))];
            var vector = new RingVector(ring, Length);
            var lanes = new RingVector(RingWidth.Bits64, encoding.LaneCount);
            if (dithers)
            {
                encoding.Write(before, after, count, [Limit], bytes, dither: bytes, vector, lanes);
            }
            else
            {
                encoding.Write(before, after, count, [Limit], bytes, dither: null, vector, lanes);
            }

            sum.Add(vector);
        }

        var possible = Enumerable.Range(-MaxSteps, (2 * MaxSteps) + 1).ToArray();
        var guesses = (from a in possible from b in possible from c in possible select (a, b, c)).ToArray();
        double[] sums = [.. guesses.Select(g => (double)((g.a * Counts[0]) + (g.b * Counts[1]) + (g.c * Counts[2])))];
        Array.Sort(sums, guesses);
        double unit = 1 / new Encoding(ring, 3, Limit).UnitsPerValue / Step;
        int recovered = Enumerable
            .Range(0, Length)
            .Count(i => guesses[Nearest(sums, sum.SignedAt(i) * unit)] == (steps[0][i], steps[1][i], steps[2][i]));

        Assert.InRange((double)recovered / Length, least, most);
    }

    [Theory]
    [InlineData(RingWidth.Bits32)]
    [InlineData(RingWidth.Bits64)]
    internal void Write_OneTensorChanged_LeavesTheOtherAndZerosExact(RingWidth ring)
    {
        var encoding = new ExactEncoding(3, [0..100, 100..200]);
        float[] before = [.. Enumerable.Range(0, 200).Select(i => i % 2 * 1.5f)];
        float[] after = [.. before[..^1], MathF.BitIncrement(1.5f)];
        var vector = new RingVector(ring, 200);
        var lanes = new RingVector(RingWidth.Bits64, encoding.LaneCount);

        encoding.Write(before, after, 1, [-18, -18], new Seeded(), dither: new Seeded(), vector, lanes);

        Assert.All(Enumerable.Range(0, 200), i => Assert.Equal(i >= 100 && i % 2 == 1, vector.SignedAt(i) != 0));
    }

    [Theory]
    [InlineData(1f)]
    [InlineData(-1.5f)]
    [InlineData(3e-20f)]
    [InlineData(float.MaxValue)]
    public void Draw_AnyValue_IsUniformWithinHalfAStep(float value)
    {
        var dither = new float[Length];

        Dither.Draw([.. Enumerable.Repeat(value, Length)], new Seeded(), dither);

        double[] shares = [.. dither.Select(d => d / StepOf(value))];
        Assert.All(shares, share => Assert.InRange(Math.Abs(share), 1e-9, 0.5));
        Assert.Equal(0, shares.Average(), 0.03);
        Assert.Equal(1.0 / 12, shares.Average(share => share * share), 0.01);
    }

    /// <summary>The distance to the next float32 towards zero.</summary>
    internal static double StepOf(float value) => value == 0 ? 0 : (double)Math.Abs(value) - MathF.BitDecrement(Math.Abs(value));

    private static int Nearest(double[] sorted, double value)
    {
        int found = Array.BinarySearch(sorted, value);
        int above = Math.Clamp(found < 0 ? ~found : found, 1, sorted.Length - 1);
        return sorted[above] - value < value - sorted[above - 1] ? above : above - 1;
    }

    private sealed class Seeded : IRoundingSource
    {
        private readonly Random _random = new(2);

        public void Fill(Span<byte> bytes) => _random.NextBytes(bytes);
    }
}
