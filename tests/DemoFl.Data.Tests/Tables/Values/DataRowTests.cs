using DemoFl.Tables.Tests.Formats;

namespace DemoFl.Tables.Tests.Values;

public sealed class DataRowTests : ValueTests
{
    private static readonly string Patients = Rows.Of("patient,x,y", 20, i => $"P{i},{i + 1},{i + 50}");

    [Theory]
    [InlineData("Total,210,1190")]
    [InlineData("Gesamtsumme:,210,")]
    [InlineData(",210,1190")]
    [InlineData("Mean,10.5,59.5")]
    [InlineData("Grand Total,210,59.5\nAverage,11,60")]
    public void DescribeAndCheck_TotalsRow_IsSkippedAndNamed(string totals)
    {
        var clean = Describe(Folder.Write("clean.csv", Patients));
        string path = Folder.Write("table.csv", Patients + totals);
        var (schema, notes) = TableDescription.WithNotes(path, "y");
        Assert.Equal(clean, schema);
        Assert.Matches("^Lines? 22.* skipped as totals", Assert.Single(notes));
        Assert.Equal(20, TableCheck.Of(path, schema).Rows);
        Assert.True(TableCheck.Of(path, schema, Mapping("{'keepTotals': true, 'fields': {}}")).Rows > 20);
    }

    [Fact]
    public void Read_Subtotals_AreSkipped() =>
        Assert.Equal(
            [1, 2, 3, 4, 5, 6],
            Read(
                Folder.Write("table.csv", "ward,x,y\na,1,2\na,2,2\na,3,2\na Total,6,6\nb,4,1\nb,5,1\nb,6,1\nb Total,15,3\nTotal,21,9\n"),
                Schema("'type': 'number'")
            )
        );

    [Fact]
    public void Check_LabelWithoutMatchingSums_IsDataWithANote()
    {
        var check = TableCheck.Of(Folder.Write("table.csv", Patients + "Total,7,55"), Schema("'type': 'number'"));
        Assert.Equal(21, check.Rows);
        Assert.StartsWith("Line 22 begins with 'Total'", Assert.Single(check.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_CategoryNamedTotal_IsData() =>
        Assert.Equal(60, Read(Column("Partial|Total|Average", 20), Schema("'categories': ['Partial', 'Total', 'Average']")).Length);

    [Fact]
    public void DescribeAndCheck_UnitsRow_GivesTheUnits()
    {
        string path = Folder.Write("table.csv", "x,y\n[g],years\n500,30\n1500,40\n");
        Assert.Equal(["g", "years"], Describe(path).Fields.Select(f => f.Unit));
        var kilograms = Schema("'type': 'number', 'unit': 'kg'");
        Assert.Equal([0.5, 1.5], Read(path, kilograms, Proposed(path, kilograms)));
    }

    [Fact]
    public void DescribeAndCheck_RepeatedIdentifier_SaySo()
    {
        string path = Folder.Write("table.csv", Rows.Of("patient,x,y", 40, i => $"{100 + (i / 2)},{i % 20},{i + 50}"));
        Assert.Equal("patient", Assert.Single(Describe(path).NotLearned()).Column);
        var check = TableCheck.Of(path, Describe(Folder.Write("clean.csv", Patients)));
        Assert.Collection(
            check.Notes,
            note => Assert.StartsWith("'patient' repeats and looks like a person's identifier", note, StringComparison.Ordinal),
            note => Assert.Contains("repeats in 20 rows, first in line 3", note, StringComparison.Ordinal)
        );
        Assert.Equal(check.Notes[0], Assert.Single(TableDescription.WithNotes(path).Notes));
    }

    [Fact]
    public void Read_TotalsRowInAParquetFolder_IsSkipped()
    {
        var wards = new Apache.Arrow.StringArray.Builder().Append("a").Append("b").Append("c").Append("Total").Build();
        string part = Path.Combine(Folder["parts"], "part-0.parquet");
        ArrowFile.Write(part, ("ward", wards), ("x", ArrowFile.Integers(1, 2, 3, 6)), ("y", ArrowFile.Integers(4, 5, 6, 15)));
        Assert.Equal([1, 2, 3], Read(Folder["parts"], Schema("'type': 'number'")));
    }

    [Fact]
    public void Read_UnlabelledTotalAfterAnEmptyFirstCell_IsSkippedWithAWarning()
    {
        string path = Folder.Write("table.csv", Patients.Replace("P3,", ",", StringComparison.Ordinal) + ",210,1190");
        Assert.Contains("Line 22 is skipped as totals", WarningOf(path, rows: 20), StringComparison.Ordinal);
    }

    [Fact]
    public void Read_UnitsRow_WarnsAndCanBeKept()
    {
        string path = Folder.Write("table.csv", "x,y\n[g],\n500,30\n1500,40\n");
        Assert.Contains("Line 2 is skipped as a row of units", WarningOf(path, rows: 2), StringComparison.Ordinal);
        var mapping = Mapping(Mapping("{'keepFirstRow': true, 'fields': {'x': {'missing': ['[g]']}}}").ToJson());
        Assert.Equal([double.NaN, 500, 1500], Read(path, Schema("'type': 'number'"), mapping));
    }

    [Fact]
    public void Read_BracketedWordInTheFirstRow_IsData()
    {
        string path = Folder.Write("table.csv", "ward,x\na,(pending)\nb,1\nc,2\n");
        Assert.Equal([double.NaN, 1, 2], Read(path, Schema("'type': 'number', 'missingValues': ['(pending)']")));
    }

    [Fact]
    public void Read_UnparsableArrowSchema_GivesTheRowsWithAWarning()
    {
        byte[] file = File.ReadAllBytes(ArrowFile.Write(Folder["table.parquet"], ("x", ArrowFile.Integers(1, 2, 3))));
        file[file.AsSpan().IndexOf("ARROW:schema"u8) + 30] = (byte)'!';
        Assert.Contains("ARROW:schema", WarningOf(Folder.Write("table.parquet", file), rows: 3), StringComparison.Ordinal);
    }

    private static string WarningOf(string path, int rows)
    {
        var warnings = new System.Collections.Concurrent.ConcurrentQueue<string>();
        TableRead.Warned += warnings.Enqueue;
        try
        {
            Assert.Equal(rows, Read(path, Schema("'type': 'number'")).Length);
            return Assert.Single(warnings.Distinct(), w => w.StartsWith(path, StringComparison.Ordinal));
        }
        finally
        {
            TableRead.Warned -= warnings.Enqueue;
        }
    }
}
