using Apache.Arrow.Types;
using DemoFl.Tables.Tests.Formats;

namespace DemoFl.Tables.Tests.Values;

/// <summary>Durations carry their unit, so that no owner's days are added to another's seconds.</summary>
public sealed class DurationTests : ValueTests
{
    private const long Day = 86_400;

    [Theory]
    [InlineData(20 * Day, "days", 20, 27)]
    [InlineData(90, "s", 90, 27 * Day)]
    public void Describe_TypedDurations_StateAUnitThatTextSharesThroughItsMapping(long first, string unit, double value, double second)
    {
        string typed = Typed("x", first, 27 * Day);
        var schema = Describe(typed);
        Assert.Equal(unit, schema.Fields[0].Unit);
        Assert.Equal([value, second], Read(typed, schema));
        Assert.Equal([second], Read(Column("27 days"), schema, Proposed(Column("27 days"), schema)));
    }

    [Fact]
    public void Read_DurationsOfAnyNotation_AreInTheFieldsUnit()
    {
        var schema = Schema("'type': 'number', 'unit': 'days'");
        Assert.Equal([20, 1.5], Read(Typed("x", 20 * Day, 36 * 3_600), schema));
        Assert.Equal([20, 1.5, 14], Read(Column("20 days|1 days 12:00:00|P2W"), schema));
    }

    [Fact]
    public void Check_TypedDurationsUnderAnotherUnitsName_AreConvertedOnce()
    {
        string path = Typed("x_hours", 2 * Day);
        var schema = Schema("'type': 'number', 'unit': 'days'");
        Assert.Equal([2], Read(path, schema, Proposed(path, schema)));
    }

    [Fact]
    public void Check_DaysInAFieldWithoutAUnit_AsksForTheUnit()
    {
        var check = TableCheck.Of(Column("20 days|27 days"), Schema("'type': 'number'"));
        Assert.Empty(check.Proposals);
        Assert.Contains("add its \"unit\"", Assert.Single(check.Findings).Text, StringComparison.Ordinal);
    }

    private string Typed(string name, params long[] seconds) =>
        ArrowFile.Write(
            Folder["table.parquet"],
            (name, ArrowFile.Of(DurationType.Millisecond, seconds.Select(s => (long?)s * 1_000))),
            ("y", ArrowFile.Integers(seconds))
        );
}
