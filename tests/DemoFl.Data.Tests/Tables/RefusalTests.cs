namespace DemoFl.Tables.Tests;

/// <summary>Malformed or ambiguous input is rejected with its line, cause and fix.</summary>
public sealed class RefusalTests : FolderTests
{
    [Theory]
    [InlineData("", "the file is empty; name a table with one example a line.")]
    [InlineData("\n ,,\n", "the file is empty; name a table with one example a line.")]
    [InlineData("a,b,c\n1,2,3\n4,5\n", "3: there are 2 columns, but earlier lines have 3; complete the line or remove it.")]
    [InlineData("a,b,c\n1,2,3\n4,5,6,7\n", "3: there are 4 columns, but earlier lines have 3; complete the line or remove it.")]
    [InlineData("a,b,c\n1,2,3\n4,\"5,6\n7,8,9\n", "3: a quote is not closed; close it, or remove the one that opens it.")]
    [InlineData("a,,c\n1,2,3\n", "2: column 2 has no name and has '2'; name the column or remove it.")]
    [InlineData(",b,c\n1.5,2,3\n", "2: column 1 has no name and has '1.5'; name the column or remove it.")]
    [InlineData(
        "a;b\n1,234;5\n",
        "2: column 'a' has '1,234', whose comma could be a decimal or thousands separator; say decimal=comma or decimal=point."
    )]
    [InlineData(
        "a;b\n1,5;5\n2.5;5\n",
        "3: column 'a' has '2.5', and the column has a decimal comma elsewhere; write all its numbers alike."
    )]
    [InlineData(
        "a;b\n1.5;5\n2,5;5\n",
        "3: column 'a' has '2,5', and the column has a decimal point elsewhere; write all its numbers alike."
    )]
    [InlineData("0,1,2,3\n4,5,6,7\n", "1: the line could be a header or data; say header=yes or header=no.")]
    [InlineData("5,2,no,yes\n1,2,0\n3,4,1\n", "the first line declares 5 examples, there are 2; fetch or export the file again.")]
    public void Read_NoTableOrTwo_NamesLineCauseAndFix(string text, string expected)
    {
        string path = Folder.Write("table.csv", text);
        string message = Assert.Throws<InvalidDataException>(() => Cells.Of(path)).Message;
        Assert.Equal($"{path}:{(char.IsAsciiDigit(expected[0]) ? "" : " ")}{expected}", message);
    }

    /// <summary>The option that the error suggests resolves the ambiguity.</summary>
    [Fact]
    public void Read_AsItsOwnerSays_TakesThatReading()
    {
        string marks = Folder.Write("marks.csv", "a;b\n1,234;5\n");
        Assert.Equal(["a|b", "1.234|5"], Cells.Of(marks, new TableOptions(Mark: DecimalMark.Comma)));
        Assert.Equal(["a|b", "1234|5"], Cells.Of(marks, new TableOptions(Mark: DecimalMark.Point)));
        string names = Folder.Write("names.csv", "0,1,2,3\n4,5,6,7\n");
        Assert.Equal(["0|1|2|3", "4|5|6|7"], Cells.Of(names, new TableOptions(HasNames: true)));
        Assert.Equal(["1|2|3|4", "0|1|2|3", "4|5|6|7"], Cells.Of(names, new TableOptions(HasNames: false)));
    }

    [Fact]
    public void Read_EndlessLine_IsRefusedBeforeItFillsTheMemory()
    {
        string path = Folder.Write("table.csv", new string('1', DelimitedRows.MaxRowBytes + 1_000_000));
        Assert.Contains(
            "the line is longer than",
            Assert.Throws<InvalidDataException>(() => Cells.Of(path)).Message,
            StringComparison.Ordinal
        );
    }
}
