using System.Text;

namespace DemoFl.Tables.Tests.Describing;

/// <summary>Schema inference.</summary>
public sealed class TableDescriptionTests : FolderTests
{
    [Fact]
    public void Of_ColumnsOfAllKinds_HasTheirTypes()
    {
        string[] words = ["one", "two", "three"];
        var schema = Describe("patient,ward,visit,Temp (°C),glucose,hour,type,rooms,smoker,note,empty,sick", 60, i =>
            $"P{i},{words[i % 3]},{1 + (i % 28)}.01.2026,{36 + (i % 9 / 10d)},{80 + (i * 7 % 60)},{i % 24},{(i % 3) + 4},{i % 13},{(i % 2 == 0 ? "Yes" : "No")},said {i} and {i * i},,{i % 2}"
        );
        Assert.Equal(
            "patient Text, ward Category, visit Date, Temp (°C) Number, glucose Number, hour Category, type Category, rooms Integer, smoker YesNo, note Text, empty Text, sick YesNo",
            string.Join(", ", schema.Fields.Select(f => $"{f.Name} {f.Type}"))
        );
        Assert.Equal(("patient", "sick"), (schema.Fields[schema.Identifier!.Value].Name, schema.Fields[schema.Target!.Value].Name));
        Assert.Equal("°C", schema.Fields[3].Unit);
        Assert.Equal(24, schema.Fields[5].Levels.Length);
        Assert.Equal(["4", "5", "6"], schema.Fields[6].Levels.AsEnumerable());
        Assert.Equal(["No", "Yes"], schema.Fields[8].Levels.AsEnumerable());
        Assert.Equal(schema, TableSchema.Parse(Encoding.UTF8.GetBytes(schema.ToJson())));
    }

    /// <summary>The first pixel is constant, the second has two values, and the third has a code beyond the others' range.</summary>
    [Fact]
    public void Of_PixelColumns_AreDraftedAlikeUnlessOneHoldsSomethingElse()
    {
        var pixels = Enumerable.Range(0, 60);
        string header = string.Join(',', pixels.Select(pixel => $"pixel{pixel}"));

        var schema = Describe($"{header},label", 300, row => $"{string.Join(',', pixels.Select(pixel => Value(row, pixel)))},{row % 2}");

        var usual = schema.Fields[3];
        Assert.Null(usual.Question);
        Assert.Equal(usual, schema.Fields[0] with { Name = usual.Name });
        Assert.Equal(usual, schema.Fields[1] with { Name = usual.Name });
        Assert.NotEqual(usual, schema.Fields[2] with { Name = usual.Name });

        static int Value(int row, int pixel) =>
            pixel switch
            {
                0 => 0,
                1 => row % 50 == 0 ? 13 : 0,
                2 => row % 10 == 0 ? 9999 : row % 200,
                _ => ((row * 37) + (pixel * row * row)) % 251,
            };
    }

    /// <summary>Disclosure control: an inferred schema has rounded bounds and only categories with at least ten rows.</summary>
    [Fact]
    public void Of_RareCategories_AreSuppressed()
    {
        string[] wards = [.. Enumerable.Repeat("North", 40), .. Enumerable.Repeat("South", 11), .. Enumerable.Repeat("Hermit's hut", 9)];
        var schema = Describe("ward,weight_kg,sick", 60, i => $"{wards[i]},{51.7 + i},{(i == 7 ? "rarely" : "no")}");
        Assert.Equal(["North", "South", "(other)"], schema.Fields[0].Levels.AsEnumerable());
        Assert.Contains("fewer than 10 rows", schema.Fields[0].Question, StringComparison.Ordinal);
        Assert.Equal((10, 500), (schema.Fields[1].Minimum, schema.Fields[1].Maximum));
        Assert.Equal(["no", "rarely"], schema.Fields[2].Levels.AsEnumerable());
    }

    [Theory]
    [InlineData("cholesterol", 150, 400, 1, 50, 800)]
    [InlineData("age", 18, 90, 1, 0, 120)]
    [InlineData("humidity (%)", 5, 98, 1, 0, 100)]
    [InlineData("share", 0.1, 0.9, 0.01, 0, 1)]
    [InlineData("oldpeak", -2, 4, 0.1, -8, 10)]
    [InlineData("charges", 18, 118, 0.5, 0, 800)]
    [InlineData("grade", 0, 20, 1, 0, 50)]
    public void Of_Measure_HasBoundsThatOthersFitAndCodesDoNot(
        string name,
        double low,
        double high,
        double step,
        double minimum,
        double maximum
    )
    {
        int steps = (int)Math.Round((high - low) / step) + 1;
        var field = Describe($"{name},sick", steps * 2, i => $"{Math.Round(low + (i % steps * step), 2)},{i % 2}").Fields[0];
        Assert.Equal((minimum, maximum), (field.Minimum, field.Maximum));
    }

    [Fact]
    public void Of_NoneAmongWords_IsACategoryWithAQuestion()
    {
        string[] words = ["none", "some", "much"];
        var field = Describe("pain,y", 60, i => $"{words[i % 3]},{i % 2}").Fields[0];
        Assert.Equal(["much", "none", "some"], field.Levels.AsEnumerable());
        Assert.Contains("'none' is a category here", field.Question, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_PossibleCodes_CountAsValuesAndAreAskedAbout()
    {
        static int Cholesterol(int i) => i % 7 == 0 ? -9 : 150 + (i * 3);
        var schema = Describe("cholesterol,pain,rain,sick", 90, i =>
            $"{(i % 5 == 0 ? 0 : Cholesterol(i))},{(i % 4 == 0 ? -9 : i % 4)},{(i % 3 == 0 ? i / 10d : 0)},{i % 2}"
        );
        Assert.All(schema.Fields, field => Assert.Empty(field.Missing));
        Assert.Equal(-9, schema.Fields[0].Minimum);
        Assert.Equal(
            "Is -9 a value, or a missing-value code? It counts as a value. For a code, add \"-9\" to \"missingValues\" and set \"minimum\" "
                + "to 0. Is 0 a value, or a missing-value code? It counts as a value. For a code, add \"0\" to \"missingValues\" and set "
                + "\"minimum\" to 50.",
            schema.Fields[0].Question
        );
        Assert.Contains("-9", schema.Fields[1].Question, StringComparison.Ordinal);
        Assert.Null(schema.Fields[2].Question);
    }

    /// <summary>A few integers may be a quantity or category codes. The target decides, or the field keeps a question.</summary>
    [Fact]
    public void Of_FewIntegers_AreCodesWhereTheTargetSaysSo()
    {
        var schema = Describe("pain,traveltime,sick", 200, i => $"{(i % 4) + 1},{(i / 4 % 4) + 1},{(i % 4 == 1 || i % 23 == 0 ? 1 : 0)}");
        Assert.Equal((FieldType.Category, FieldType.Integer), (schema.Fields[0].Type, schema.Fields[1].Type));
        Assert.Equal(
            "Integers from 1 to 4: a quantity, or category codes? Codes need \"categories\": [\"1\", \"2\", \"3\", \"4\"].",
            schema.Fields[1].Question
        );
        string settled = schema
            .ToJson()
            .Replace(
                "\"type\": \"integer\",",
                "\"type\": \"integer\", \"categories\": [\"1\", \"2\", \"3\", \"4\"],",
                StringComparison.Ordinal
            );
        Assert.Equal(FieldType.Category, TableSchema.Parse(Encoding.UTF8.GetBytes(settled)).Fields[1].Type);
    }

    [Fact]
    public void Of_NoNamedTarget_AsksWhetherItIsTheLast()
    {
        Assert.Contains("is it the target?", Describe("a,b", 30, i => $"{i % 2},{i}").Fields[1].Question, StringComparison.Ordinal);
        string path = Folder.Write("table.csv", Rows.Of("Sick,b", 30, i => $"{i % 2},{i}"));
        var schema = TableDescription.Of(path, "sick");
        Assert.Equal((0, null), (schema.Target, schema.Fields[0].Question));
        Assert.Contains(
            "there is no column 'ill' to use as the target; there are Sick, b",
            Assert.Throws<InvalidDataException>(() => TableDescription.Of(path, "ill")).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("a,a,b\n1,2,3\n", "table.csv:1: 2 columns are called 'a'; give each a name of its own.")]
    [InlineData("1,2.5,3\n4,5,6\n", "table.csv:1: the columns have no names; write a line with names above them.")]
    [InlineData("a,b\n", "table.csv: there are no lines of data, only a header; add one example a line.")]
    public void Of_NoTableWithNames_SaysWhatToDo(string table, string expected) =>
        Assert.EndsWith(
            expected,
            Assert.Throws<InvalidDataException>(() => TableDescription.Of(Folder.Write("table.csv", table))).Message,
            StringComparison.Ordinal
        );

    /// <summary>Values beyond the limit of distinct values are still counted by type.</summary>
    [Slow]
    [Fact]
    public void Of_MoreValuesThanAreCounted_IsStillDescribed()
    {
        const int Count = ColumnTally.MostCells + 5_000;
        var schema = Describe("key,measure,text,when,sick", Count, i =>
            $"K{i},{(i % 2 == 0 ? -1 : 1) * i / 8d},word {i % 14_000},{1900 + (i / 365)}-{1 + (i % 12):00}-{1 + (i % 28):00} 00:00:{i % 60:00},{i % 2}"
        );
        Assert.Equal(
            [FieldType.Text, FieldType.Number, FieldType.Text, FieldType.Date, FieldType.YesNo],
            schema.Fields.Select(f => f.Type)
        );
        Assert.Equal((0, -5_000, 5_000), (schema.Identifier, schema.Fields[1].Minimum, schema.Fields[1].Maximum));
    }

    private TableSchema Describe(string heading, int count, Func<int, FormattableString> row) =>
        TableDescription.Of(Folder.Write("table.csv", Rows.Of(heading, count, row)));
}
