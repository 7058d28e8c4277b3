using DemoFl.Sharing.Registers;
using DemoFl.Sharing.Tests.Oracles;

namespace DemoFl.Sharing.Tests;

public sealed class BlockDecoderTests
{
    private static readonly long[] ExtremeWords = [0, -1, 1, short.MinValue, short.MaxValue, int.MinValue, int.MaxValue];
    private static readonly float[] ExtremeValues =
        [0f, -0f, float.Epsilon, -1e-40f, float.MaxValue, float.MinValue, float.NaN, float.NegativeInfinity];

    [RegistersTheory]
    [InlineData(RingWidth.Bits16)]
    [InlineData(RingWidth.Bits32)]
    internal void Apply_AnyLengthAndAlignment_EqualsOneCoordinateAfterAnother(RingWidth ring)
    {
        for (var length = 0; length < 300; length++)
        {
            var random = new Random(length);
            var (words, model) = (new byte[(4 * length) + 1], new float[length]);
            for (var i = 0; i < length; i++)
            {
                var word = random.Next(2) == 0 ? random.NextInt64() : ExtremeWords[random.Next(ExtremeWords.Length)];
                RingWords.Write(ring, words.AsSpan(1), i, word);
                model[i] = random.Next(2) == 0 ? random.NextSingle() - 0.5f : ExtremeValues[random.Next(ExtremeValues.Length)];
            }

            var step = length % 3 == 0 ? 1e-45 : random.NextDouble();
            RequireScalarPath<Doubles128>(ring, words.AsSpan(1), step, model);
            RequireScalarPath<Doubles256>(ring, words.AsSpan(1), step, model);
            RequireScalarPath<Doubles512>(ring, words.AsSpan(1), step, model);
        }
    }

    [Theory]
    [InlineData(RingWidth.Bits16)]
    [InlineData(RingWidth.Bits32)]
    [InlineData(RingWidth.Bits64)]
    internal void Apply_WholeVector_EqualsOneCoordinateAfterAnother(RingWidth ring)
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var scenario = new Scenario(ring, 1, seed, seed);
            var (encoding, model) = (scenario.Encoding, scenario.Deltas[0]);
            var sum = PartyInput.Uniform(ring, model.Length, new Random(seed)).Vector;
            var step = encoding.Clip / encoding.MaxUnits * encoding.MaxSampleCount;
            var expected = Moved(ring, sum.Bytes, step, model, model.Length);

            FixedPoint.Apply(sum, encoding, 1, model);
            Assert.Equal(Bits(expected), Bits(model));
        }
    }

    private static void RequireScalarPath<TDoubles>(RingWidth ring, ReadOnlySpan<byte> words, double step, float[] model)
        where TDoubles : struct, IDoubles<TDoubles>
    {
        var count = model.Length - (model.Length % TDoubles.Count);
        var moved = model.ToArray();
        Assert.Equal(count, BlockDecoder.Apply<TDoubles>(ring, words, step, moved));
        Assert.Equal(Bits(Moved(ring, words, step, model, count)), Bits(moved));
    }

    private static float[] Moved(RingWidth ring, ReadOnlySpan<byte> words, double step, float[] model, int count)
    {
        var moved = model.ToArray();
        for (var i = 0; i < count; i++)
            moved[i] = (float)(model[i] + (RingWords.ReadSigned(ring, words, i) * step));
        return moved;
    }

    private static IEnumerable<uint> Bits(float[] values) => values.Select(BitConverter.SingleToUInt32Bits);
}
