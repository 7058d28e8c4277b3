namespace DemoFl.Sharing.Tests;

public sealed class NonNegativeTests
{
    [Fact]
    public void All_OneNegativeValueAnywhere_IsFalse()
    {
        float[] values = [.. Enumerable.Repeat(-0f, 37)];
        Assert.True(NonNegative.All(values));
        for (int i = 0; i < values.Length; i++)
        {
            values[i] = -float.Epsilon;
            Assert.False(NonNegative.All(values));
            values[i] = 1;
        }
    }

    [Theory]
    [InlineData(RingWidth.Bits16)]
    [InlineData(RingWidth.Bits32)]
    [InlineData(RingWidth.Bits64)]
    internal void Keep_UnitsAroundZeroWeight_RaisesExactlyThoseThatPassIt(RingWidth ring)
    {
        const int Offset = 3;
        var random = new Random(1);
        var words = new RingVector(ring, 1_010);
        float[] before = [.. Enumerable.Range(0, 1_003).Select(_ => random.Next(-2, 12) / 8f)];
        long[] expected = [.. Enumerable.Range(0, words.Length).Select(_ => (long)random.Next(-7, 3))];
        for (int i = 0; i < words.Length; i++)
        {
            words.SetAt(i, expected[i]);
        }

        NonNegative.Keep(before, scale: 4, words, Offset);

        for (int i = 0; i < before.Length; i++)
        {
            expected[Offset + i] += before[i] > 0 && before[i] + (expected[Offset + i] / 4.0) < 0 ? 1 : 0;
        }

        Assert.Equal(expected, Enumerable.Range(0, words.Length).Select(words.SignedAt));
    }
}
