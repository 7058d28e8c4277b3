namespace DemoFl.Tables.Tests;

/// <summary>Minimal valid Excel workbooks.</summary>
public sealed class WorkbookTests : FolderTests
{
    private const string Names = Workbook.Names;

    [Fact]
    public void Read_Sheet_GivesNumbersAsTheyAreAndRowsAsExcelCountsThem()
    {
        string path = Write(
            (
                "Data",
                Names
                    + "<row r=\"3\"><c r=\"A3\"><v>1.234</v></c><c r=\"B3\" t=\"inlineStr\"><is><t>=yes</t></is></c></row>"
                    + "<row r=\"4\"><c r=\"A4\"><v>0.1</v></c><c r=\"B4\" t=\"b\"><v>1</v></c></row>"
                    + "<row r=\"6\"><c r=\"A6\"><v>1.234E+20</v></c><c r=\"B6\"><v>-12.345</v></c></row>"
                    + "<row r=\"7\"><c r=\"A7\" t=\"e\"><v>#N/A</v></c><c r=\"B7\"><v>5</v></c></row>"
            )
        );
        Assert.Equal(["dose|kind", "1.234|=yes", "0.1|True", "1.234E+20|-12.345", "|5"], Cells.Of(path));
        using var table = TableReader.Open(path);
        Assert.True(table.Read());
        Assert.Equal(3, table.Line);
        Assert.True(table.TryGetNumber(0, out float dose));
        Assert.Equal(1.234f, dose);
    }

    [Fact]
    public void Open_SeveralSheets_AsksWhichUnlessOneHasSomething()
    {
        const string Row = "<row r=\"2\"><c r=\"A2\"><v>5</v></c><c r=\"B2\"><v>6</v></c></row>";
        Assert.Equal(["dose|kind", "5|6"], Cells.Of(Write(("Notes", ""), ("Data", Names + Row))));
        string path = Write(("May", Names + Row), ("June", Names + Row.Replace('5', '7')));
        Assert.Equal(
            $"{path}: there are tables in the sheets May, June; say which by sheet=May.",
            Assert.Throws<InvalidDataException>(() => Cells.Of(path)).Message
        );
        Assert.Equal(["dose|kind", "7|6"], Cells.Of(path, new TableOptions(Sheet: "June")));
        Assert.Equal(
            $"{path}: there is no table in a sheet 'july'; there are some in May, June.",
            Assert.Throws<InvalidDataException>(() => Cells.Of(path, new TableOptions(Sheet: "july"))).Message
        );
    }

    [Theory]
    [InlineData("PK\u0003\u0004 and nothing else", " is not a readable workbook (")]
    [InlineData("<HTML><table>", " is a web page, which is not read; save the table as .xlsx or CSV.")]
    [InlineData("$FL2@(#) IBM SPSS", " is an SPSS file, which is not read; export it with value labels, in SPSS by File > Export")]
    public void Open_FileOfAnotherForm_IsRefusedByItsName(string content, string message)
    {
        string path = Folder.Write("table.xlsx", content);
        Assert.StartsWith(path + message, Assert.Throws<InvalidDataException>(() => Cells.Of(path)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("h:mm", "0.0625", "5400")]
    [InlineData("h:mm", "0", "0")]
    [InlineData("h:mm", "61.5", "5313600")]
    [InlineData("h:mm", "-0.0625", "-5400")]
    [InlineData("mm:ss.0", "0.00104745370370370", "90.5")]
    [InlineData("[$-x-systime]h:mm:ss\\ AM/PM", "0.75", "64800")]
    [InlineData("h:mm \"daily\"", "0.75", "64800")]
    [InlineData("[h]:mm:ss", "1.5", "129600")]
    [InlineData("[mm]", "-1.5", "-129600")]
    [InlineData("0.0 \"hours\"", "1.5", "1.5")]
    public void Read_TimeOrDuration_GivesSecondsInBothDateSystems(string format, string stored, string expected)
    {
        foreach (string settings in (string[])["", "<workbookPr date1904='1'/>"])
        {
            string rows = $"{Names}<row><c s='1'><v>{stored}</v></c><c><v>1</v></c></row>";
            Assert.Equal($"{expected}|1", Cells.Of(Workbook.Write(Folder["table.xlsx"], settings, [format], ("Data", rows)))[1]);
        }
    }

    [Theory]
    [InlineData("", "<c><v>1</v></c><c><f>A2</f><v/></c>")]
    [InlineData("", "<c r='B2'><f t='shared' si='0'/></c>")]
    [InlineData("", "<c/><c t='str'><f>A2</f></c>")]
    [InlineData("<calcPr fullCalcOnLoad='1'/>", "<c><v>1</v></c><c><f>A2</f><v>0</v></c>")]
    public void Read_FormulaWithoutResult_IsRefused(string settings, string cells)
    {
        string path = Workbook.Write(Folder["table.xlsx"], settings, [], ("Empty", ""), ("Data", $"{Names}<row>{cells}</row>"));
        Assert.StartsWith($"{path}:2: column 'kind' has a formula without a saved result;", Cells.Refusal(path), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "<c><f>1-1</f><v>0</v></c><c t='str'><f>T(1)</f><v/></c>", "0|")]
    [InlineData("<calcPr fullCalcOnLoad='1'/>", "<c><f>1-1</f><v>0</v></c><c><f>1+1</f><v>2</v></c>", "0|2")]
    public void Read_FormulaWithResult_GivesIt(string settings, string cells, string expected) =>
        Assert.Equal(expected, Cells.Of(Workbook.Write(Folder["table.xlsx"], settings, [], ("Data", $"{Names}<row>{cells}</row>")))[1]);

    [Fact]
    public void Describe_FormulasWithoutResults_NamesTheColumnAndUsesTheRest()
    {
        var rows = Enumerable.Range(1, 40).Select(i => $"<row>{(i == 30 ? "<c/>" : $"<c><v>{i}.5</v></c>")}<c><f>A1</f></c></row>");
        string path = Write(("Data", Names + string.Concat(rows)));
        var schema = TableDescription.Of(path);
        Assert.Equal(0, schema.Target);
        Assert.StartsWith("Not read: it has a formula without a saved result", schema.Fields[1].Question, StringComparison.Ordinal);
        Assert.Equal("kind", Assert.Single(TableCheck.Of(path, schema).NotLearned).Column);
        Assert.Equal("kind", Assert.Single(TableCheck.Of(path, new TableSchema([schema.Fields[0]], "dose")).NotLearned).Column);
        Assert.Contains(
            "formula",
            Assert.Throws<InvalidDataException>(() => TableDescription.Of(path, "kind")).Message,
            StringComparison.Ordinal
        );
    }

    private string Write(params (string Name, string Rows)[] sheets) => Workbook.Write(Folder["table.xlsx"], sheets);
}
