namespace DemoFl.Tables.Tests;

/// <summary>Header detection.</summary>
public sealed class HeadingTests : FolderTests
{
    [Theory]
    [InlineData("a,b,kind\n1,2,cat\n", "a|b|kind")]
    [InlineData("1,2,cat\n3,4,ant\n", "1|2|3")]
    [InlineData("1,2,0\n3,4,3\n", "1|2|3")]
    [InlineData("2019,2020,outcome\n1,2,0\n3,4,1\n", "2019|2020|outcome")]
    [InlineData("id,2019,2020,outcome\n7,1,2,yes\n8,3,4,no\n", "id|2019|2020|outcome")]
    [InlineData(",0,1,2\n0,5,6,7\n1,8,9,7\n", "0|1|2")]
    [InlineData("<0.1,4,yes\n5,6,no\n", "1|2|3")]
    [InlineData("Report\na;b\n1;2\n", "a|b")]
    [InlineData("2,2,no,yes\n1,2,0\n3,4,1\n", "1|2|3")]
    public void Columns_AnyHeading_AreNamedAsItSays(string text, string columns) =>
        Assert.Equal(columns, Cells.Of(Folder.Write("table.csv", text))[0]);

    [Fact]
    public void IndexOf_NameInOtherCase_IsFoundWhereOnlyOneHasIt()
    {
        using var table = TableReader.Open(Folder.Write("table.csv", "Dose,dose,AGE,x,x\n1,2,3,4,5\n"));
        Assert.Equal((0, 1, 2, -1), (table.IndexOf("Dose"), table.IndexOf("dose"), table.IndexOf("Age"), table.IndexOf("weight")));
        Assert.EndsWith(
            ":1: 2 columns are called 'x'; give each a name of its own.",
            Assert.Throws<InvalidDataException>(() => table.IndexOf("x")).Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void TextOf_WordsOfTwoEncodings_ReadsBoth()
    {
        File.WriteAllBytes(Folder["table.csv"], [.. "name,\u00e2ge\nJos\u00e9,5\nJos"u8, 0xE9, .. ",6\n"u8]);
        Assert.Equal(["name|\u00e2ge", "Jos\u00e9|5", "Jos\u00e9|6"], Cells.Of(Folder["table.csv"]));
    }

    [Fact]
    public void Line_BelowTitlesAndLineBreaksInCells_IsTheFilesOwn()
    {
        using var table = TableReader.Open(Folder.Write("table.csv", "Report\n\na,b\n1,\"two\nlines\"\n3,4\n"));
        Assert.Equal(3, table.HeadingLine);
        Assert.True(table.Read());
        Assert.Equal((4, "two\nlines"), (table.Line, table.TextOf(1)));
        Assert.True(table.Read());
        Assert.Equal(6, table.Line);
    }
}
