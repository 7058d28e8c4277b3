namespace DemoFl.Tables.Tests;

public sealed class FormulaGuardTests : FolderTests
{
    [Theory]
    [InlineData("yes", "yes")]
    [InlineData("-4.5", "-4.5")]
    [InlineData("=1+1", "'=1+1")]
    [InlineData("@SUM(A1)", "'@SUM(A1)")]
    [InlineData("-none-", "'-none-")]
    [InlineData("+cmd|' /C calc'!A0", "\"'+cmd|' /C calc'!A0\"")]
    [InlineData("a, \"b\"", "\"a, \"\"b\"\"\"")]
    public void Cell_AnyText_RunsNowhereAndReadsBack(string text, string cell)
    {
        Assert.Equal(cell, FormulaGuard.Cell(text));
        using var table = TableReader.Open(Folder.Write("table.csv", $"a,b\n1,{cell}\n"));
        Assert.True(table.Read());
        Assert.Equal(text, table.TextOf(1));
    }
}
