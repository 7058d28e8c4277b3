using DemoFl.Analytics;
using DemoFl.Analytics.Output;
using DemoFl.Tables;

namespace DemoFl.Cli.Tests.Output;

public sealed class StatisticsPageTests
{
    private const string Evil = "<script>alert(\"1\")</script>'";

    /// <summary>Schema text is untrusted.</summary>
    [Fact]
    public void Of_NamesThatAreMarkup_AreText()
    {
        var category = new SchemaField(Evil, FieldType.Category) { Levels = [Evil], Unit = Evil };
        var number = new SchemaField($"{Evil} 2", FieldType.Number) { Unit = Evil };
        var ten = new RowCount(10, true);
        var statistics = new TableStatistics(
            ten,
            3,
            [
                new FieldStatistics(category, ten, ten, [new CountedCell(Evil, ten)]),
                new FieldStatistics(
                    number,
                    ten,
                    ten,
                    [
                        new CountedCell(Evil, ten) { From = double.NegativeInfinity, To = 1 },
                        new CountedCell("1 to 2", ten) { From = 1, To = 2 },
                    ]
                )
                {
                    Mean = 1,
                    Deviation = 2,
                },
            ],
            [
                new CrossTable(
                    category,
                    category,
                    [
                        [ten, ten],
                        [ten, ten],
                    ]
                ),
            ],
            new Correlations(
                [number],
                10,
                30,
                [
                    [double.NaN],
                ]
            )
        );
        string page = StatisticsPage.Of(statistics);

        Assert.DoesNotContain("<script", page, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("(\"1\")", page, StringComparison.Ordinal);
        Assert.Contains("&lt;script&gt;", page, StringComparison.Ordinal);
        Assert.Contains("an unused category", page, StringComparison.Ordinal);
        Assert.DoesNotContain("an unused category", StatisticsPage.Of(statistics with { Crossed = [] }), StringComparison.Ordinal);
        Assert.DoesNotContain("http", page.Replace("http-equiv", "", StringComparison.Ordinal), StringComparison.Ordinal);
    }
}
