using DemoFl.Hosting.Drivers;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Tests.Drivers;

public sealed class DrawnRowsTests : FolderTests
{
    private const string Schema = """
        {
          "fields": [
            { "name": "id", "type": "integer" },
            { "name": "dose, mg", "type": "number", "decimalChar": ",", "constraints": { "minimum": 1, "maximum": 2 } },
            { "name": "score", "type": "integer", "missingValues": ["9"], "constraints": { "exclusiveMinimum": 7, "maximum": 10 } },
            { "name": "change", "type": "number", "constraints": { "maximum": -5 } },
            { "name": "ward", "type": "string", "constraints": { "enum": [WARDS, "say \"ah\", twice"] } },
            { "name": "died", "type": "boolean", "trueValues": ["dead"], "falseValues": ["alive"] },
            { "name": "born", "type": "date", "format": "%d.%m.%Y" },
            { "name": "seen", "type": "datetime" },
            { "name": "woke", "type": "time" },
            { "name": "note", "type": "string" },
            { "name": "secret", "type": "number", "exclude": true }
          ],
          "primaryKey": "id"
        }
        """;

    [Fact]
    public void Write_SchemaOfEveryType_GivesCompleteRowsWithEveryCategory()
    {
        var table = Draw("a.csv");
        var columns = table.Columns.ToDictionary(column => column.Name);
        Assert.Equal(["id", "dose, mg", "score", "change", "ward", "died", "born", "seen", "woke", "note", "twice"], columns.Keys);
        Assert.All(table.Columns, column => Assert.DoesNotContain(double.NaN, column.Numbers));
        Assert.Equal(table.Rows, columns["id"].Texts.Distinct().Count());
        Assert.All(columns["dose, mg"].Numbers, dose => Assert.InRange(dose, 1, 2));
        Assert.All(columns["change"].Numbers, change => Assert.InRange(change, -105, -5));
        Assert.Equal([8.0, 9, 10], columns["score"].Numbers.Distinct().Order());
        Assert.Equal(401, columns["ward"].Numbers.Distinct().Count());
        Assert.Equal([0.0, 1], columns["died"].Numbers.Distinct().Order());
        Assert.Equal([ColumnKind.Date, ColumnKind.Timestamp], [columns["born"].Kind, columns["seen"].Kind]);
    }

    [Fact]
    public void Write_Twice_GivesTheSameRows() => Assert.Equal(ValueFormat.ToBytes([Draw("a.csv")]), ValueFormat.ToBytes([Draw("b.csv")]));

    private TableValue Draw(string file)
    {
        string wards = string.Join(", ", Enumerable.Range(0, 400).Select(ward => $"\"w{ward}\""));
        string schema = Folder.Write("schema.json", Schema.Replace("WARDS", wards, StringComparison.Ordinal));
        string[] keys = ["task=functions", $"schema={schema}", "where=score > 100", "derive=twice = 2 * score", "text-columns=id,note"];
        var request = DrawnRows.Write(FunctionKeys.RequestOf(JobFile.Read(null, keys)), Folder[file]);
        return TableHandover.ReadSample(request, Folder[file]).Value;
    }
}
