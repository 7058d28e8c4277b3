using System.Text;

namespace DemoFl.Tables.Tests.Schemas;

/// <summary>A wider reading holds without the owner's approval, so it must not drop, regroup or probe any value.</summary>
public sealed class ColumnReadingTests
{
    private const string Number = "'type': 'number'",
        Integer = "'type': 'integer'",
        Wards = "'type': 'string', 'categories': ['a', 'b', 'unknown']";

    [Theory]
    [InlineData(Integer, Number)]
    [InlineData($"{Number}, 'constraints': {{'minimum': 0, 'maximum': 99}}", $"{Number}, 'constraints': {{'minimum': -1, 'maximum': 100}}")]
    [InlineData($"{Number}, 'constraints': {{'maximum': 99}}", Number)]
    [InlineData(Wards, "'type': 'string', 'categories': ['c', 'a', 'b', 'unknown']")]
    [InlineData($"{Number}, 'missingValues': ['']", $"{Number}, 'missingValues': ['', 'unknown']")]
    public void Widens_AReadingThatAdmitsMore_HoldsOneWayOnly(string before, string now) =>
        Assert.Equal((true, false), (Of(now).Widens(Of(before)), Of(before).Widens(Of(now))));

    [Theory]
    [InlineData($"{Number}, 'missingValues': ['']", $"{Number}, 'missingValues': ['', '97']")]
    [InlineData($"{Wards}, 'missingValues': ['']", $"{Wards}, 'missingValues': ['', 'unknown']")]
    [InlineData(Wards, $"{Wards}, 'rareAs': 'b'")]
    [InlineData("'type': 'string'", Wards)]
    [InlineData("'type': 'boolean', 'trueValues': ['a']", "'type': 'boolean', 'trueValues': ['a', 'b']")]
    [InlineData(Number, $"{Number}, 'decimalChar': ','")]
    public void Widens_AReadingThatDropsOrRegroupsValues_DoesNotHold(string before, string now) => Assert.False(Of(now).Widens(Of(before)));

    [Fact]
    public void Widens_AReadingOfAnotherColumn_DoesNotHold() => Assert.False((Of(Number) with { Column = "y" }).Widens(Of(Integer)));

    private static ColumnReading Of(string properties)
    {
        var schema = TableSchema.Parse(Encoding.UTF8.GetBytes($"{{'fields': [{{'name': 'x', {properties}}}]}}".Replace('\'', '"')));
        return ColumnReading.Of("x", schema.Fields[0], isKey: false, bypassesMapping: false);
    }
}
