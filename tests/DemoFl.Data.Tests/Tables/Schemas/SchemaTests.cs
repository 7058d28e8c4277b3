using System.Text;

namespace DemoFl.Tables.Tests.Schemas;

/// <summary>Schema parsing and serialisation.</summary>
public sealed class SchemaTests
{
    private const string Frictionless = """
        {
          "$schema": "https://datapackage.org/profiles/2.0/tableschema.json",
          "fields": [
            {"name": "patient", "type": "string"},
            {"name": "age", "type": "number", "unit": "years", "constraints": {"minimum": 0, "maximum": 120}},
            {"name": "pain", "type": "integer", "categories": [{"value": 1, "label": "typical"}, {"value": 2}], "missingValues": ["", "9"]},
            {"name": "visit", "type": "date", "parts": ["weekday", "month"]},
            {"name": "sick", "type": "boolean", "trueValues": ["sick"], "falseValues": ["healthy"]}
          ],
          "missingValues": ["", "-9"],
          "primaryKey": ["patient"],
          "target": "sick"
        }
        """;

    [Fact]
    public void Parse_FrictionlessSchema_HasItsFields()
    {
        var schema = Parse(Frictionless);
        Assert.Equal(
            [FieldType.Text, FieldType.Number, FieldType.Category, FieldType.Date, FieldType.YesNo],
            schema.Fields.Select(f => f.Type)
        );
        Assert.Equal([1, 2, 3], schema.Inputs.AsEnumerable());
        Assert.Equal((4, 0), (schema.Target, schema.Identifier));
        Assert.Equal(("years", 0d, 120d), (schema.Fields[1].Unit, schema.Fields[1].Minimum, schema.Fields[1].Maximum));
        Assert.Equal(["-9"], schema.Fields[1].Missing.AsEnumerable());
        Assert.Equal(["1", "2"], schema.Fields[2].Levels.AsEnumerable());
        Assert.Equal(["9"], schema.Fields[2].Missing.AsEnumerable());
        Assert.Equal(["healthy", "sick"], schema.Fields[4].Levels.AsEnumerable());
    }

    [Fact]
    public void ToJson_ParsedAgain_IsTheSame()
    {
        string text = Parse(Frictionless).ToJson();
        Assert.Equal(text, Parse(text).ToJson());
        Assert.Equal(Parse(Frictionless), Parse(text));
    }

    [Theory]
    [InlineData(
        """{"fields": [{"name": "a", "type": "number"}, {"name": "a", "type": "number"}], "target": "b"}""",
        "'a' is there 2 times; there is no field 'b', which is the target"
    )]
    [InlineData("""{"fields": [{"name": "a", "type": "geopoint"}]}""", "the type 'geopoint'")]
    [InlineData("""{"fields": [{"name": "a", "type": "date"}], "target": "a"}""", "the target 'a' is a date or text")]
    [InlineData(
        """{"fields": [{"name": "a", "type": "string", "categories": ["x", "x"]}]}""",
        "categories, and needs 1 to 1000 that differ"
    )]
    [InlineData("""{"fields": [{"name": "a", "type": "number", "fill": "zero"}]}""", "known are mean, none, median, most-frequent")]
    [InlineData("""{"field": []}""", "it has no 'fields'")]
    [InlineData("{\"fields\": [\n{\"name\": 3", "in line 2")]
    public void Parse_Wrong_SaysWhatIs(string json, string expected) =>
        Assert.Contains(expected, Assert.Throws<InvalidDataException>(() => Parse(json)).Message, StringComparison.Ordinal);

    internal static TableSchema Parse(string json) => TableSchema.Parse(Encoding.UTF8.GetBytes(json));
}
