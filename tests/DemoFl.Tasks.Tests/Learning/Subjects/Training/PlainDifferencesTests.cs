namespace DemoFl.Learning.Tests.Subjects.Training;

public sealed class PlainDifferencesTests
{
    /// <summary>Several SIMD registers of any width, plus a scalar remainder.</summary>
    private const int Length = 67;

    [Fact]
    public void Subtract_AnyLength_GivesWhatOneAtATimeDoes()
    {
        for (int length = 0; length <= Length; length++)
        {
            float[] after = Numbers(length, seed: 1),
                before = Numbers(length, seed: 2),
                differences = new float[length];

            Assert.Equal(-1, PlainDifferences.Subtract(after, before, differences));
            Assert.Equal(after.Zip(before, (a, b) => a - b), differences);
        }
    }

    [Theory]
    [InlineData(float.NaN, 0)]
    [InlineData(float.NegativeInfinity, 0)]
    [InlineData(float.MaxValue, float.MinValue)]
    public void Subtract_NotFiniteFromAPlaceOn_NamesThatPlace(float end, float beginning)
    {
        for (int place = 0; place < Length; place++)
        {
            float[] after = Numbers(Length, seed: 1),
                before = Numbers(Length, seed: 2);
            after.AsSpan(place).Fill(end);
            before.AsSpan(place).Fill(beginning);

            Assert.Equal(place, PlainDifferences.Subtract(after, before, new float[Length]));
        }
    }

    [Fact]
    public void TryAdd_AnyLength_GivesWhatOneAtATimeDoesAndLeavesTheRest()
    {
        for (int length = 0; length <= Length; length++)
        {
            float[] differences = Numbers(length, seed: 1);
            double[] sum = [.. Numbers(Length, seed: 2).Select(n => n / 3.0)];
            double[] expected = [.. sum.Select((s, i) => i < length ? s + (0.7 * differences[i]) : s)];

            Assert.True(PlainDifferences.TryAdd(sum, differences, 0.7));
            Assert.Equal(expected, sum);
        }
    }

    [Theory]
    [InlineData(float.NaN)]
    [InlineData(float.PositiveInfinity)]
    [InlineData(float.NegativeInfinity)]
    public void TryAdd_OneThatIsNotFinite_IsRefusedWhereverItStands(float wrong)
    {
        for (int place = 0; place < Length; place++)
        {
            float[] differences = Numbers(Length, seed: 1);
            differences[place] = wrong;

            Assert.False(PlainDifferences.TryAdd(new double[Length], differences, 1));
        }
    }

    private static float[] Numbers(int length, int seed)
    {
        var random = new Random(seed);
        return [.. Enumerable.Range(0, length).Select(_ => random.NextSingle() - 0.5f)];
    }
}
