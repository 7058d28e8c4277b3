using System.Globalization;
using DemoFl.Jobs.Tests.Levels;
using DemoFl.Reporting;

namespace DemoFl.Jobs.Tests.Studies;

/// <summary>The synthetic trial of reference.R at three sites. One patient, at the first site, is 99; nobody is in stage IV.</summary>
internal static class Trial
{
    private const string Schema = """
        {"target": "died", "primaryKey": "id", "fields": [
          {"name": "id", "type": "string"}, {"name": "arm", "type": "string", "categories": ["a", "b"]},
          {"name": "stage", "type": "string", "categories": ["I", "II", "III", "IV"]},
          {"name": "age", "type": "integer"}, {"name": "marker", "type": "number"},
          {"name": "w", "type": "integer", "constraints": {"minimum": 0, "maximum": 5000}},
          {"name": "entry", "type": "date"}, {"name": "time", "type": "integer"},
          {"name": "died", "type": "boolean", "falseValues": ["0"], "trueValues": ["1"]},
          {"name": "exit", "type": "date"}, {"name": "visits", "type": "integer"}, {"name": "score", "type": "number"}]}
        """;

    public static string PathOf(string file) => Path.Combine(Repository.Root, "tests", "DemoFl.Jobs.Tests", "Studies", "Reference", file);

    public static Hospitals In(TemporaryFolder folder)
    {
        string[] lines = File.ReadAllLines(PathOf("trial.csv"));
        return new Hospitals(folder, Schema, [.. lines.Skip(1).Chunk(150).Select(rows => rows.Prepend(lines[0]).ToArray())]);
    }

    public static double[] Column(this TaskResult result, string table, string column)
    {
        if (table is "")
        {
            return [(double)result.Details[column]!];
        }

        var found = result.Tables.Single(t => t.Name == table);
        return
        [
            .. found.Rows.Select(row =>
                Convert.ToDouble(row[found.Columns.ToList().IndexOf(column)] ?? double.NaN, CultureInfo.InvariantCulture)
            ),
        ];
    }
}
