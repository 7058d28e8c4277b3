namespace DemoFl.Tables.Tests;

/// <summary>Lines without quotes or blanks, and short cells that recur, take shorter ways to the same results.</summary>
public sealed class PlainLineTests : FolderTests
{
    [Theory]
    [InlineData(",", "\n")]
    [InlineData(";", "\r\n")]
    [InlineData("\t", "\r")]
    public void Read_PlainLines_EqualThoseWithQuotesOrBlanks(string separator, string end)
    {
        var random = new Random(1);
        string[] cells = ["", "7", "-12", "NA", "word", "ä", new string('x', 300)];
        string[] header = [.. Enumerable.Range(0, 40).Select(column => $"c{column}")];
        string[][] rows = [.. Enumerable.Range(0, 1_200).Select(_ => random.GetItems(cells, header.Length))];
        string[] expected = [.. rows.Prepend(header).Select(row => string.Join('|', row).Replace("NA", "", StringComparison.Ordinal))];
        string[] Read(Func<string, string> write)
        {
            var lines = rows.Prepend(header).Select(row => string.Join(separator, row.Select(write)) + end);
            return Cells.Of(Folder.Write("table.csv", string.Concat(lines)), new TableOptions { HasNames = true });
        }

        Assert.Equal(expected, Read(cell => cell));
        Assert.Equal(expected, Read(cell => $"\"{cell}\""));
        Assert.Equal(expected, Read(cell => $" {cell} "));
    }

    [Fact]
    public void Read_ShortCellsThatDifferSlightly_AreCountedApartInEachColumn()
    {
        string[] cells = ["1", "11", "01", "1234567", "12345678", "22345678", "NA"];
        string path = Folder.Write("table.csv", Rows.Of("x,y", 70, row => $"{cells[row % 7]},{cells[row % 2]}"));

        var tallies = ColumnTally.Read(path, options: null);

        Assert.Equal(cells[..^1].Select(cell => (cell, 10)), tallies[0].Cells.Select(cell => (cell.Text, cell.Count)));
        Assert.Equal((60, 10), (tallies[0].Present, tallies[0].Missing));
        Assert.Equal([35, 35], tallies[1].Cells.Select(cell => cell.Count));
    }
}
