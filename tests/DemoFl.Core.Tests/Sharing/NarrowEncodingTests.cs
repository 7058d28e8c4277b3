using DemoFl.Sharing.Tests.Oracles;

namespace DemoFl.Sharing.Tests;

public sealed class NarrowEncodingTests
{
    [Theory]
    [InlineData(RingWidth.Bits8, 127)]
    [InlineData(RingWidth.Bits16, 32_767)]
    internal void Sum_AllPartiesAtTheirMost_IsExact(RingWidth ring, int most)
    {
        foreach (var parties in new[] { 1, 2, 3, 10, 42, 100, most })
        {
            var encoding = new NarrowEncoding(ring, parties, 2);
            foreach (var extreme in new[] { 2f, -2f, 1e9f, -1e9f })
            {
                var sum = new RingVector(ring, 1);
                var decoded = new float[1];
                for (var party = 0; party < parties; party++)
                {
                    var vector = new RingVector(ring, 1);
                    encoding.Encode([extreme], vector);
                    sum.Add(vector);
                }

                Assert.Equal(Math.Sign(extreme) * parties * encoding.MaxUnits, sum.SignedAt(0));
                encoding.Decode(sum, 1.0 / parties, decoded);
                Assert.Equal(Math.Sign(extreme) * 2f, decoded[0], 1e-5f);
            }
        }
    }

    [Fact]
    public void Constructor_OnePartyMore_NamesTheMost()
    {
        Assert.Contains(
            "[1, 127]",
            Assert.Throws<ArgumentException>(() => new NarrowEncoding(RingWidth.Bits8, 128, 1)).Message,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "[1, 32767]",
            Assert.Throws<ArgumentException>(() => new NarrowEncoding(RingWidth.Bits16, 32_768, 1)).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Encode_AnyValue_LeavesWhatTheWordLacks()
    {
        var encoding = new NarrowEncoding(RingWidth.Bits8, 10, 1);
        float[] values = [0, 0.3f, -0.3f, 1.03f, 1.5f, -1.5f, 7],
            left = [.. values],
            decoded = new float[values.Length];
        var vector = new RingVector(RingWidth.Bits8, values.Length);
        Assert.Equal(3, encoding.Encode(left, vector));
        encoding.Decode(vector, 1, decoded);
        for (var i = 0; i < 6; i++)
            Assert.Equal(values[i], decoded[i] + left[i], 1e-6f);
        Assert.All(left[..4], value => Assert.InRange(Math.Abs(value), 0, encoding.Unit / 2));

        // The residual is clamped to the clip, however large the update.
        Assert.Equal((1f, 1f), (decoded[6], left[6]));
    }

    [Fact]
    public void Encode_WithDither_IsRightOnAverage()
    {
        const int Draws = 200_000;
        var encoding = new NarrowEncoding(RingWidth.Bits8, 100, 1);
        var vector = new RingVector(RingWidth.Bits8, Draws);
        var values = new float[Draws];
        encoding.Dither(new SeededRounding(2), values);
        encoding.Encode([.. values.Select(dither => dither - 0.3f)], vector);
        encoding.Decode(vector, 1, values);
        Assert.Equal(-0.3, values.Average(), 0.005);
    }
}
