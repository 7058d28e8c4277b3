using System.Text.Json.Nodes;
using DemoFl.Tables.Tests.Formats;
using DemoFl.Tables.Tests.Schemas;

namespace DemoFl.Tables.Tests.Values;

public sealed class TableSchemaPropertyTests : ValueTests
{
    [Theory]
    [InlineData("'type': 'number', 'decimalChar': ',', 'groupChar': '.'", "1.250", 1250, "1.25")]
    [InlineData("'type': 'number', 'decimalChar': '.'", "1.250", 1.25, "1,25")]
    [InlineData("'type': 'integer', 'groupChar': ','", "1,250", 1250, "1,25")]
    [InlineData("'type': 'number', 'constraints': {'exclusiveMinimum': 0}", "0.1", 0.1, "0")]
    [InlineData("'type': 'number', 'constraints': {'maximum': 9, 'exclusiveMaximum': 5}", "4", 4, "5")]
    [InlineData("'type': 'boolean', 'trueValues': ['ill', '+'], 'falseValues': ['well', '-']", "-", 0, "maybe")]
    [InlineData("'type': 'date', 'format': '%d/%m/%Y'", "02/01/1970", 1, "01/31/1970")]
    public void Property_ThatChangesReading_ReachesNodesBehindAGuard(string properties, string cell, double value, string invalid)
    {
        string announced = Schema(properties).ToJson();
        var schema = SchemaTests.Parse(announced);
        Assert.Equal([value], Read(Column(cell), schema));
        Assert.False(TableCheck.Of(Column(invalid), schema).Fits);
        Assert.Equal(announced, SchemaTests.Parse(schema.ToFileJson()).ToJson());
        Assert.Equal("mean (needs DemoFl release 3 or later)", (string?)JsonNode.Parse(announced)!["fields"]![0]!["fill"]);
    }

    /// <summary>The canonical form is hashed in stored jobs, and announced to older nodes.</summary>
    [Theory]
    [InlineData("'type': 'number', 'title': 'X', 'missingValues': ['', 'NA', '-9']", "'type':'number','missingValues':['-9']")]
    [InlineData("'type': 'datetime', 'format': '%Y-%m-%dT%H:%M:%S'", "'type':'date','parts':['weekday']")]
    [InlineData("'type': 'boolean', 'trueValues': ['true', 'TRUE', '1']", "'type':'boolean','falseValues':['no'],'trueValues':['true']")]
    [InlineData("'type': 'geopoint', 'exclude': true", "'type':'string'")]
    public void ToJson_PropertyThatNodesDoNotNeed_IsLeftOut(string properties, string expected) =>
        Assert.Equal(
            $"{{'name':'x',{expected}}}",
            JsonNode.Parse(Schema(properties).ToJson())!["fields"]![0]!.ToJsonString().Replace('"', '\'')
        );

    [Theory]
    [InlineData("'type': 'number', 'decimalChar': '@'", "decimalChar '@'")]
    [InlineData("'type': 'number', 'groupChar': '#'", "groupChar '#'")]
    [InlineData("'type': 'date', 'format': '%Y-%U'", "format '%Y-%U'")]
    [InlineData("'type': 'time', 'format': '%M:%S'", "format '%M:%S'")]
    [InlineData("'type': 'boolean', 'trueValues': ['a', 'c'], 'falseValues': ['b', 'c']", "'c' is in both")]
    public void Parse_UnsupportedValue_IsRefusedByName(string properties, string expected) =>
        Assert.Contains(expected, Assert.Throws<InvalidDataException>(() => Schema(properties)).Message, StringComparison.Ordinal);

    [Fact]
    public void Exclude_ThroughAnExtension_KeepsTheFieldAndIsListed()
    {
        var schema = SchemaExtension.Of(Column("a|b", 12), Schema("'categories': ['kept'], 'exclude': true")).Schema;
        Assert.Contains("kept", schema.ToFileJson(), StringComparison.Ordinal);
        Assert.Equal(("x", "excluded by the schema"), Assert.Single(TableCheck.Of(Column("a"), schema).NotLearned));
    }

    [Fact]
    public void Check_PropertiesWithoutEffect_AreNamed() =>
        Assert.EndsWith(
            "'x': ignore, unique.",
            Assert.Single(TableCheck.Of(Column("1"), Schema("'type': 'number', 'ignore': true, 'constraints': {'unique': true}")).Notes),
            StringComparison.Ordinal
        );

    [Fact]
    public void Describe_LocalNotation_IsRecordedWithoutBindingOtherOwners()
    {
        var schema = Describe(Column("1.200,5|3,25|NA"));
        var field = JsonNode.Parse(schema.ToFileJson())!["fields"]![0]!;
        Assert.Equal(""", . ["","NA"]""", $"{field["decimalChar"]} {field["groupChar"]} {field["missingValues"]!.ToJsonString()}");
        Assert.Equal([1.25, 3.5], Read(Column("1.250|3.5"), schema));
    }

    [Fact]
    public void Read_DecimalPointBesideDecimalCommas_IsHonoured() =>
        Assert.Equal([1.25], Read(Folder.Write("table.csv", "x;y\n1.250;3,5\n"), Schema("'type': 'number', 'decimalChar': '.'")));

    [Fact]
    public void Read_TypedDecimal_IgnoresDecimalChar()
    {
        var decimals = new Apache.Arrow.Decimal128Array.Builder(new Apache.Arrow.Types.Decimal128Type(9, 3)).Append(1.25m).Build();
        string path = ArrowFile.Write(Folder["table.parquet"], ("x", decimals), ("y", ArrowFile.Integers(1)));
        Assert.Equal([1.25], Read(path, Schema("'type': 'number', 'decimalChar': ','")));
    }

    [Fact]
    public void Check_ExclusiveBoundOfADate_IsKeptAndNamedAsNotApplied()
    {
        var schema = SchemaTests.Parse(Schema("'type': 'date', 'constraints': {'exclusiveMinimum': '2020-01-01'}").ToFileJson());
        Assert.Equal(Schema("'type': 'date'"), schema);
        Assert.EndsWith("exclusiveMinimum.", Assert.Single(TableCheck.Of(Column("2021-03-05"), schema).Notes), StringComparison.Ordinal);
    }
}
