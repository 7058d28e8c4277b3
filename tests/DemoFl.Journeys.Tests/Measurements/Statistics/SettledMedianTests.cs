using DemoFl.Measurements.Statistics;

namespace DemoFl.Measurements.Tests.Statistics;

[Long]
public sealed class SettledMedianTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void Of_DrawsThatAreAllOnOneSide_TakesTheFirstNine(double limit) =>
        Assert.Equal((5.0, 9), SettledMedian.Of(number => number, limit));

    /// <summary>Most of the first nine samples are on the wrong side of the limit; two thirds of the rest are on the right side.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void Of_FirstDrawsThatMislead_ContinuesAsLongOnEitherSide(int side) =>
        Assert.Equal((side, 117), SettledMedian.Of(number => number <= 6 || (number > 9 && number % 3 == 0) ? -side : side, limit: 0));

    [Fact]
    public void Of_MedianAtTheLimit_Ends() =>
        Assert.Equal(SettledMedian.MostDraws, SettledMedian.Of(number => number % 2, limit: 0.5).Draws);
}
