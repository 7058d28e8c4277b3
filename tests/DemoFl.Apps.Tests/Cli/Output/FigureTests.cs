using DemoFl.Analytics;
using DemoFl.Analytics.Output;
using DemoFl.Coordinator.Reports;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Output;

public sealed class FigureTests
{
    [Theory]
    [InlineData(0, "0", "0")]
    [InlineData(0.888, "0.8880", "0.888")]
    [InlineData(-0.00123456, "-0.001235", "-0.001235")]
    [InlineData(9.99996, "10.00", "10")]
    [InlineData(1234567.8, "1234568", "1234568")]
    [InlineData(1.2e-7, "1.200e-07", "1.2e-07")]
    [InlineData(3e20, "3.000e+20", "3e+20")]
    public void NumberText_AnyMagnitude_KeepsSignificantDigits(double value, string full, string trimmed) =>
        Assert.Equal((full, trimmed), (NumberText.Of(value), NumberText.Trimmed(value)));

    [Theory]
    [InlineData(0.875, "87.50 %")]
    [InlineData(0.99995, "99.995 %")]
    [InlineData(0.00002, "0.002000 %")]
    public void Percent_NearTheEnds_IsNotRoundedToThem(double share, string text) => Assert.Equal(text, NumberText.Percent(share));

    [Fact]
    public void PlotText_MetricsBesideCounts_KeepTheirDecimals() =>
        Assert.Equal(
            ["loss  0.326", "rows  1,200"],
            PlotText.Of(new Plot("", [new("loss", 0.326), new("rows", 1200)])).Skip(1).Select(line => line.Trim(' ', '#'))
        );

    [Theory]
    [InlineData(0.05, "<=0")]
    [InlineData(0.4, "1")]
    [InlineData(0.6, "2..119")]
    [InlineData(0.95, ">=120")]
    public void Quantile_InAnyBin_ClaimsNoMoreThanIsKnown(double share, string text)
    {
        double[] edges = [double.NegativeInfinity, 1, 2, 120, double.PositiveInfinity];
        var cells = edges.Zip(edges[1..], (from, to) => new CountedCell("", new RowCount(50, true)) { From = from, To = to });

        Assert.Equal(text, StatisticsText.Quantile(new FieldStatistics(new("x", FieldType.Integer), default, default, [.. cells]), share));
    }

    [Fact]
    public void Status_OfTrees_CountsBoostingRounds() =>
        Assert.Equal(
            "4 of 100 boosting rounds committed, round number 11",
            StatusFigures.Progress(
                new()
                {
                    Round = 11,
                    RoundsCommitted = 10,
                    RoundsWanted = 203,
                    Progress = new()
                    {
                        Done = 4,
                        Total = 100,
                        Unit = "boosting round",
                    },
                }
            )
        );
}
