namespace DemoFl.Tables.Tests.Values;

/// <summary>Digits of other scripts and points that group thousands are read or asked about, and never become missing.</summary>
public sealed class NotationTests : FolderTests
{
    private static readonly SchemaField Count = new("x", FieldType.Integer),
        Amount = new("x", FieldType.Number) { Unit = "kg" };

    [Theory]
    [InlineData("－１２．５", -12.5)]
    [InlineData("１，２３４．５", 1234.5)]
    [InlineData("１．３０４", 1.304)]
    [InlineData("７０ｋｇ", 70)]
    [InlineData("١٢٫٥", 12.5)]
    [InlineData("४२", 42)]
    public void Read_DigitsOfAnotherScript_GiveTheNumber(string cell, double expected) =>
        Assert.Equal([expected], Read(Amount, $"x,y\n{cell},a"));

    [Fact]
    public void Read_FullWidthCategoriesAndDates_AreRecognised()
    {
        Assert.Equal([1, 0, 2], Read(new("x", FieldType.Category) { Levels = ["1", "2", "Ａ"] }, "x,y\n２,a\n１．０,a\nA,a"));
        Assert.Equal([31], Read(new("x", FieldType.Date) { Parts = [DatePart.Day] }, "x,y\n１９７０／０２／０１,a"));
    }

    [Theory]
    [InlineData("x;y\n980;a\n1.304;a\n2.000;a", 980, 1304, 2000)]
    [InlineData("x;y\n1.304;a", 1304)]
    [InlineData("x;y\n2.000;a\n7;a", 2000, 7)]
    [InlineData("x;y\n2.000;a\n7.0;a", 2, 7)]
    [InlineData("x\ty\n2.000\ta\n7\ta", 2000, 7)]
    [InlineData("x,y\n2.000,a\n7.000,a", 2, 7)]
    public void Read_PointInAnIntegerColumn_GroupsThousandsUnlessCommasSeparateTheCells(string table, params int[] expected) =>
        Assert.Equal(expected.Select(value => (double)value), Read(Count, table));

    [Fact]
    public void Read_PointThatNothingDecides_IsAskedAbout()
    {
        const string Question = "whose point could be a decimal or thousands separator; say decimal=comma or decimal=point.";
        Assert.EndsWith(Question, Refusal(Count, "x;y\n1.000;a\n2.000;a"), StringComparison.Ordinal);
        Assert.EndsWith(Question, Refusal(Amount, "x;y\n980;a\n1.304;a"), StringComparison.Ordinal);
    }

    private string Refusal(SchemaField field, string table) => Assert.Throws<InvalidDataException>(() => Read(field, table)).Message;

    private SchemaRows Open(SchemaField field, string table) =>
        SchemaRows.Open(Folder.Write("table.csv", table), new TableSchema([field], null, null));

    private List<double> Read(SchemaField field, string table)
    {
        using var rows = Open(field, table);
        var values = new List<double>();
        while (rows.Read())
        {
            values.Add(rows[0]);
        }

        Assert.Empty(rows.Misfits.All);
        return values;
    }
}
