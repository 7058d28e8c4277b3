namespace DemoFl.Tables.Tests.Values;

public sealed class QuantityTests : ValueTests
{
    [Theory]
    [InlineData("$1,200|-$3.50|($4.25)", "$", 1200, -3.5, -4.25)]
    [InlineData("1.200 €|3,50 €|EUR 4", "€", 1200, 3.5, 4)]
    [InlineData("CHF 1'200.50|CHF -3|4", "CHF", 1200.5, -3, 4)]
    [InlineData("12.5%|-3 %|(4%)", "%", 12.5, -3, -4)]
    [InlineData("(1,200.00)|35.5-|4", null, -1200, -35.5, 4)]
    [InlineData("<0,5|≥ 90|4", null, 0.5, 90, 4)]
    [InlineData("70 kg|81.5kg|64 KG", "kg", 70, 81.5, 64)]
    [InlineData("01:30:00|12:05 AM|1:30:01 pm", "s", 5400, 300, 48601)]
    [InlineData("36:00:00.5|-1 days +23:00:00|P1DT1H30M", "s", 129600.5, -3600, 91800)]
    public void DescribeAndCheck_Quantities_AreNumbers(string cells, string? unit, double first, double second, double third)
    {
        string path = Column(cells);
        var schema = Describe(path);
        Assert.Equal(unit, schema.Fields[0].Unit);
        Assert.Equal([first, second, third], Read(path, schema, Proposed(path, schema)));
    }

    [Theory]
    [InlineData("'constraints': {'minimum': 0, 'maximum': 1}", "25%", 0.25)]
    [InlineData("'unit': 'minutes'", "1:30", 90)]
    [InlineData("'unit': 'kg'", "500 g", 0.5)]
    [InlineData("'bareNumber': false", "$5", 5)]
    public void Check_OtherUnit_IsReadOnlyWithTheProposal(string properties, string cell, double value)
    {
        string path = Column(cell);
        var schema = Schema($"'type': 'number', {properties}");
        Assert.Throws<MisfitException>(() => Read(path, schema));
        Assert.Equal(value, Read(path, schema, Proposed(path, schema))[0], 9);
    }

    [Theory]
    [InlineData("$", "5 €")]
    [InlineData("$", "$5M")]
    [InlineData("$", "(-5)")]
    [InlineData("kg", "70 kg|150 lb")]
    [InlineData("kg", "5-10")]
    public void Check_CellThatCannotBeConverted_DoesNotFit(string unit, string cells) =>
        Assert.False(TableCheck.Of(Column(cells), Schema($"'type': 'number', 'unit': '{unit}'")).Fits);

    [Theory]
    [InlineData("half", 0.25, 90)]
    [InlineData("missing", double.NaN, double.NaN)]
    public void Read_DetectionLimits_FollowTheMapping(string rule, double below, double above) =>
        Assert.Equal(
            [below, above],
            Read(Column("<0.5|>90"), Schema("'type': 'number'"), Mapping("{'fields': {'x': {'censored': '" + rule + "'}}}"))
        );

    [Fact]
    public void DescribeAndCheck_MinusOneAmongCounts_AskAboutIt()
    {
        string path = Column(string.Join('|', Enumerable.Range(-1, 40)), 2);
        Assert.StartsWith("Is -1 a value", Describe(path).Fields[0].Question, StringComparison.Ordinal);
        Assert.StartsWith("'x' has -1", Assert.Single(TableCheck.Of(path, Describe(path)).Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void Check_DecimalOption_IsKeptInTheMapping()
    {
        string path = Column("1.250");
        var schema = Schema("'type': 'number'");
        Assert.Contains("decimal=comma", Assert.Single(TableCheck.Of(path, schema).Notes), StringComparison.Ordinal);
        var check = TableCheck.Of(path, schema, options: new TableOptions(Mark: DecimalMark.Comma));
        Assert.Equal([1250], Read(path, schema, Mapping(check.Mapping.ToJson())));
    }
}
