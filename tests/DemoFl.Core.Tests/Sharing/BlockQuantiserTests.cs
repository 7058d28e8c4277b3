using System.Buffers.Binary;
using DemoFl.Sharing.Registers;
using DemoFl.Sharing.Tests.Oracles;

namespace DemoFl.Sharing.Tests;

public sealed class BlockQuantiserTests
{
    [RegistersTheory]
    [InlineData(RingWidth.Bits16, 1)]
    [InlineData(RingWidth.Bits16, 256)]
    [InlineData(RingWidth.Bits32, 1)]
    [InlineData(RingWidth.Bits32, 37)]
    internal void Quantise_AnyLengthAndAlignment_EqualsScalarPath(RingWidth ring, int parties)
    {
        for (var length = 0; length < 300; length++)
        {
            var scenario = new Scenario(ring, 1, length + 3, seed: length);
            var encoding = new Encoding(ring, parties, scenario.Encoding.Clip, 1000);
            var weight = encoding.Weight(scenario.SampleCounts[0]);
            var random = scenario.Roundings[0].AsSpan(length % 5);
            var after = scenario.Deltas[0].AsSpan(length % 3, length);
            var before = length % 2 == 0 ? default : scenario.Deltas[0].Reverse().ToArray().AsSpan(length % 4, length);

            RequireScalarPath(encoding, weight, before, after, random);
        }
    }

    [RegistersTheory]
    [InlineData(RingWidth.Bits16)]
    [InlineData(RingWidth.Bits32)]
    internal void Quantise_AroundTheClip_EqualsScalarPath(RingWidth ring)
    {
        var random = new Random(3);
        var bits = new byte[4 * 16];
        for (var step = 1; step <= 400; step++)
        {
            // Some of these scale to a little more than the largest units, some to a little less.
            var encoding = new Encoding(ring, 2, 0.5 + (step / 1000.0), 1);
            float[] delta = [.. Enumerable.Range(0, 16).Select(i => (float)encoding.Clip * (i % 2 == 0 ? 1 : -1))];
            delta[2] = MathF.BitIncrement(delta[2]);
            delta[3] = MathF.BitDecrement(delta[3]);
            delta[4] = MathF.BitDecrement(delta[4]);
            delta[5] = MathF.BitIncrement(delta[5]);
            random.NextBytes(bits);
            bits.AsSpan(0, 8).Fill((byte)(step % 2 * 255));

            RequireScalarPath(encoding, 1, default, delta, bits);
        }
    }

    /// <summary>x = 2^-32 (r + 1/2) is the first that is not rounded up by the bits r.</summary>
    [RegistersTheory]
    [InlineData(0u)]
    [InlineData(1u)]
    [InlineData(0x7fffffffu)]
    [InlineData(0x80000000u)]
    [InlineData(uint.MaxValue)]
    public void Quantise_AroundTheRandomThreshold_EqualsScalarPath(uint random)
    {
        // One unit is 1.0, and what differs from the threshold by less than a float is made by the weight.
        var encoding = new Encoding(RingWidth.Bits16, 1, short.MaxValue, 1);
        var threshold = (random + 0.5) / (1L << 32);
        var bits = new byte[4 * 8];
        for (var i = 0; i < 8; i++)
            BinaryPrimitives.WriteUInt32LittleEndian(bits.AsSpan(4 * i), random);
        foreach (var weight in new[] { Math.BitDecrement(threshold), threshold, Math.BitIncrement(threshold) })
            RequireScalarPath(encoding, weight, default, [1, 1, 1, 1, 1, 1, 1, 1], bits);
    }

    [RegistersTheory]
    [InlineData(float.NaN)]
    [InlineData(float.PositiveInfinity)]
    [InlineData(float.NegativeInfinity)]
    public void Quantise_NonFiniteAnywhere_EncodesNothing(float bad)
    {
        for (var at = 0; at < 32; at++)
        {
            var (before, after) = (new float[32], new float[32]);
            after[at] = bad;
            RequireNothing(before, after);
            RequireNothing(after, before);
            RequireNothing(default, after);
            RequireNothing(after, after);

            // Infinities of either sign must not cancel.
            after[(at + 8) % 32] = -bad;
            RequireNothing(before, after);
        }
    }

    [Theory]
    [InlineData(RingWidth.Bits16)]
    [InlineData(RingWidth.Bits32)]
    [InlineData(RingWidth.Bits64)]
    internal void Encode_NonFiniteAtAnyPosition_NamesTheFirst(RingWidth ring)
    {
        var encoding = new Encoding(ring, 3, 0.5, 1);
        for (var bad = 0; bad < 35; bad++)
        {
            var delta = new float[35];
            delta[bad] = float.NaN;
            delta[^1] = float.PositiveInfinity;
            var refusal = Assert.Throws<NonFiniteUpdateException>(
                () => FixedPoint.EncodeDelta(
                    new float[delta.Length], delta, 1, encoding, new SeededRounding(bad), new RingVector(ring, delta.Length)
                ));
            Assert.Equal(bad, refusal.Index);
        }
    }

    private static void RequireScalarPath(
        Encoding encoding, double weight, ReadOnlySpan<float> before, ReadOnlySpan<float> after, ReadOnlySpan<byte> random)
    {
        RequireScalarPath<Doubles128>(encoding, weight, before, after, random);
        RequireScalarPath<Doubles256>(encoding, weight, before, after, random);
        RequireScalarPath<Doubles512>(encoding, weight, before, after, random);
    }

    private static void RequireScalarPath<TDoubles>(
        Encoding encoding, double weight, ReadOnlySpan<float> before, ReadOnlySpan<float> after, ReadOnlySpan<byte> random)
        where TDoubles : struct, IDoubles<TDoubles>
    {
        var (expected, words) = (new byte[(4 * after.Length) + 1], new byte[(4 * after.Length) + 1]);
        var (scalar, registers) = (new Quantiser(encoding, weight), new BlockQuantiser(encoding, weight));
        var count = after.Length - (after.Length % TDoubles.Count);
        for (var i = 0; i < count; i++)
        {
            var delta = before.IsEmpty ? after[i] : (double)after[i] - before[i];
            var units = scalar.Quantise(delta, BinaryPrimitives.ReadUInt32LittleEndian(random[(4 * i)..]));
            RingWords.Write(encoding.Ring, expected.AsSpan(1), i, units);
        }

        Assert.Equal(count, registers.Quantise<TDoubles>(before, after, random, words.AsSpan(1)));
        Assert.Equal(expected, words);
        Assert.Equal(scalar.ClippedCount, registers.ClippedCount);
    }

    private static void RequireNothing(ReadOnlySpan<float> before, ReadOnlySpan<float> after)
    {
        var encoding = new Encoding(RingWidth.Bits32, 3, 0.5, 1);
        Span<byte> random = stackalloc byte[4 * after.Length], words = stackalloc byte[4 * after.Length];
        foreach (var weight in new[] { 0.0, 1.0 })
        {
            Assert.Equal(0, new BlockQuantiser(encoding, weight).Quantise<Doubles128>(before, after, random, words));
            Assert.Equal(0, new BlockQuantiser(encoding, weight).Quantise<Doubles256>(before, after, random, words));
            Assert.Equal(0, new BlockQuantiser(encoding, weight).Quantise<Doubles512>(before, after, random, words));
        }
    }
}
