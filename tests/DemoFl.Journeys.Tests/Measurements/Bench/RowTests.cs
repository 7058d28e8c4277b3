using DemoFl.Measurements.Bench;

namespace DemoFl.Measurements.Tests.Bench;

[Long]
public sealed class RowTests
{
    private static readonly Budget AtLeastNineTenths = Budget.AtLeast(0.9);

    [Fact]
    public void Compare_OnePairDisturbed_TakesTheRatioPairByPair()
    {
        // The quotient of the medians would be 60/50, and hide that two of three pairs are at 0.8.
        var row = Row.Compare("x", "MB/s", [80, 40, 60], [100, 50, 40], AtLeastNineTenths);

        Assert.Equal(0.8, row.Ratio, 12);
        Assert.Equal(60, row.Ours);
        Assert.Equal(50, row.Reference);
        Assert.False(row.Ok);
    }

    [Theory]
    [InlineData(90, true)]
    [InlineData(89, false)]
    [InlineData(120, true)]
    public void Compare_Rate_IsOkFromItsBudgetUp(double ours, bool ok) =>
        Assert.Equal(ok, Row.Compare("x", "MB/s", [ours], [100], AtLeastNineTenths).Ok);

    [Theory]
    [InlineData(130, true)]
    [InlineData(131, false)]
    [InlineData(10, true)]
    public void Compare_Cost_IsOkUpToItsBudget(double ours, bool ok) =>
        Assert.Equal(ok, Row.Compare("x", "CPU-s/GB", [ours], [100], Budget.AtMost(1.3)).Ok);

    [Fact]
    public void Compare_WithoutBudget_SaysNeither() => Assert.Null(Row.Compare("x", "MB/s", [1], [100]).Ok);

    [Fact]
    public void AtMost_OneOfThreeBeyond_IsJudgedByTheMedian()
    {
        var row = Row.AtMost("x", "s", 2, 1, 1, 3);

        Assert.Equal((true, 0.5, 2), (row.Ok, row.Ratio, row.Reference));
    }

    [Fact]
    public void Figure_WithoutReference_IsItsOwnRatioAndHasNoBudget()
    {
        var row = Row.Figure("x", "s", 1, 9, 3);

        Assert.Equal(3, row.Ratio);
        Assert.Null(row.Ok);
    }

    [Fact]
    public void Compare_SeriesOfDifferentLengths_Throws() =>
        Assert.Throws<ArgumentException>(() => Row.Compare("x", "MB/s", [1, 2], [1], null));
}
