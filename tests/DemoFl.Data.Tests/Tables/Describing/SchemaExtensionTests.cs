using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables.Tests.Describing;

/// <summary>Extension of a schema by further owners' files.</summary>
public sealed class SchemaExtensionTests : FolderTests
{
    private static readonly TableSchema Agreed = new(
        [
            new("ward", FieldType.Category) { Levels = ["South", "North"], Description = "As the sign says." },
            new("rooms", FieldType.Integer) { Minimum = 0, Maximum = 10 },
            new("cholesterol", FieldType.Number) { Minimum = 50, Maximum = 500 },
            new("sick", FieldType.YesNo) { Levels = ["no", "yes"] },
        ],
        "sick"
    );

    [Fact]
    public void Of_FileWithNothingMore_ChangesNothing()
    {
        var extension = Extend("Sick,cholesterol,rooms,ward", 40, i => $"{i % 2},200,{i % 10},north");
        Assert.Empty(extension.Changes);
        Assert.Equal(Agreed.ToJson(), extension.Schema.ToJson());
    }

    [Fact]
    public void Of_CategoriesBoundsAndColumns_AddsThemAndNothingElse()
    {
        static string OddWard(int i) => i == 1 ? "Hermitage" : "North";
        var extension = Extend("ward,rooms,cholesterol,smoker,sick", 60, i =>
            $"{(i % 2 == 0 ? "East" : OddWard(i))},{(i % 2 == 0 ? 2.5 : 4)},{300 + (i * 10)},{(i % 2 == 0 ? "yes" : "no")},{i % 2}"
        );
        Assert.Equal(
            [
                "'ward' can also be 'East'",
                "'ward' has rare categories",
                "'rooms' can also be a fraction",
                "'cholesterol' can also be more than 500, to 5000",
                "'smoker' is a new column",
            ],
            extension.Changes.AsEnumerable()
        );
        var fields = extension.Schema.Fields;
        Assert.Equal(["South", "North", "East", "(other)"], fields[0].Levels.AsEnumerable());
        Assert.Equal("As the sign says.", fields[0].Description);
        Assert.Equal((FieldType.Number, 50, 5_000), (fields[1].Type, fields[2].Minimum, fields[2].Maximum));
        Assert.Equal(
            ("smoker", FieldType.YesNo, "Not every owner's file has it: remove it unless all do."),
            (fields[4].Name, fields[4].Type, fields[4].Question)
        );
        Assert.Equal("sick", fields[extension.Schema.Target!.Value].Name);
    }

    [Theory]
    [InlineData("1,3,200,0")]
    [InlineData("North,3,4.5,0")]
    public void Of_OtherCodingOrUnit_IsNotTakenInAndIsNamed(string row)
    {
        var extension = Extend("ward,rooms,cholesterol,sick", 60, _ => $"{row}");
        Assert.Empty(extension.Changes);
        Assert.StartsWith("This table does not fit yet", Assert.Single(extension.Diagnostics).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Of_DurationsInAFieldWithoutAUnit_AsksForTheUnit()
    {
        var stays = new TableSchema([new("stay", FieldType.Number) { Minimum = 0, Maximum = 50 }]);
        string table = Rows.Of("stay,note", 40, i => $"{i} days 00:00:00,x");
        var field = SchemaExtension.Of(Folder.Write("stays.csv", table), stays).Schema.Fields[0];
        Assert.StartsWith("All of one table's values lie far beyond 50,", field.Question, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(900, null)]
    [InlineData(90_000, "A few values lie far beyond 500")]
    [InlineData(9_999, "Is 9999 a value")]
    public void Of_OneValueAboveALongTail_WidensTheBoundAndAsksIfItIsDoubtful(double largest, string? question)
    {
        var claims = new TableSchema([new("claim", FieldType.Number) { Minimum = 0, Maximum = 500 }]);
        string table = Rows.Of("claim,note", 100, i => $"{(i == 0 ? largest : Math.Exp(i / 20.0)):0.00},x");
        var field = SchemaExtension.Of(Folder.Write("claims.csv", table), claims).Schema.Fields[0];
        Assert.True(field.Maximum >= largest);
        Assert.Equal(question, field.Question?.Split(',')[0]);
    }

    [Theory]
    [InlineData("A C|A EU NA", "'NA' is a category here")]
    [InlineData("A C|A NA|A EU", "'NA' counts as missing")]
    [InlineData("A C NA|A EU", "'NA' counts as missing")]
    public void Of_CategoriesThatMakeAMarkerDoubtful_AsksAndAcceptsEveryTable(string tables, string question)
    {
        string[] paths = [.. tables.Split('|').Select((cells, site) => TableOf(site, cells.Split(' ')))];
        var schema = paths[1..].Aggregate(TableDescription.Of(paths[0], "y"), (draft, path) => SchemaExtension.Of(path, draft).Schema);
        schema = TableSchema.Read(Folder.Write("schema.json", schema.ToFileJson()));

        Assert.All(paths, path => Assert.Empty(TableCheck.Of(path, schema).Findings));
        Assert.Contains(question, schema.Fields[0].Question, StringComparison.Ordinal);

        string TableOf(int site, string[] cells) =>
            Folder.Write($"{site}.csv", Rows.Of("zone,y", 60, i => $"{cells[i % cells.Length]},{i}"));
    }

    [Fact]
    public void Of_FurtherCodes_NoLongerProposesTheFirstOwnersList()
    {
        var draft = TableDescription.Of(Folder.Write("first.csv", Rows.Of("grade,y", 90, i => $"{1 + (i % 3)},{i}")), "y");
        Assert.Contains("""["1", "2", "3"]""", draft.Fields[0].Question, StringComparison.Ordinal);
        Assert.Equal(draft.Fields[0].Question, SchemaExtension.Of(Folder["first.csv"], draft).Schema.Fields[0].Question);

        var extended = SchemaExtension.Of(Folder.Write("second.csv", Rows.Of("grade,y", 90, i => $"{i % 5},{i}")), draft).Schema;

        Assert.Equal("A few integers: a quantity, or category codes? Codes need 'categories'.", extended.Fields[0].Question);
    }

    /// <summary>Each table has 90 values from its first number in steps of its second, and then the others.</summary>
    [Theory]
    [InlineData("150 2 0 0|8 3", "0", "minimum")]
    [InlineData("150 2 -9 -9|8 3 -9", "-9", "minimum")]
    [InlineData("150 2 -9 0 0", "-9", "minimum")]
    [InlineData("150 2 9999|150 30 9999", "9999", "maximum")]
    [InlineData("150 2 150 150 150|150 2 90000|150 30", "90000", "maximum")]
    public void Of_SeveralTables_AdvisesABoundThatAllTheirOtherValuesKeep(string tables, string doubtful, string key)
    {
        int[][] values = [.. tables.Split('|').Select(table => ValuesOf([.. table.Split(' ').Select(int.Parse)]))];
        string[] paths = [.. values.Select((own, site) => Folder.Write($"{site}.csv", Rows.Of("ldl,y", own.Length, i => $"{own[i]},{i}")))];

        var schema = paths[1..].Aggregate(TableDescription.Of(paths[0], "y"), (draft, path) => SchemaExtension.Of(path, draft).Schema);

        string advice = Regex.Match(schema.Fields[0].Question!, $"set \"{key}\" (?:back )?to (-?[0-9]+)").Groups[1].Value;
        int bound = int.Parse(advice, CultureInfo.InvariantCulture);
        var beyond = values.SelectMany(own => own).Where(value => key == "minimum" ? value < bound : value > bound);
        Assert.All(beyond, value => Assert.Equal(doubtful, $"{value}"));

        static int[] ValuesOf(int[] table) => [.. Enumerable.Range(0, 90).Select(i => table[0] + (i * table[1])), .. table[2..]];
    }

    [Fact]
    public void Of_AColumnThatWasEmptyInTheFirstFile_DraftsItFromThisOne()
    {
        string lacking = Folder.Write("lacking.csv", Rows.Of("lab,y", 90, i => $",{i % 2}"));
        string having = Folder.Write("having.csv", Rows.Of("lab,y", 90, i => $"{i % 30}.5,{i % 2}"));
        var draft = TableSchema.Read(Folder.Write("schema.json", TableDescription.Of(lacking, "y").ToFileJson()));

        var field = SchemaExtension.Of(having, draft).Schema.Fields[0];

        Assert.Equal(FieldType.Number, field.Type);
        Assert.Null(field.Question);
        Assert.Empty(SchemaExtension.Of(lacking, draft).Changes);
    }

    private SchemaExtension Extend(string heading, int count, Func<int, FormattableString> row) =>
        SchemaExtension.Of(Folder.Write("table.csv", Rows.Of(heading, count, row)), Agreed);
}
