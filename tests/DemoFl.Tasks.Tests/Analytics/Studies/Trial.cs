using System.Globalization;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>The synthetic trial of reference.R at three sites. One patient, at the first site, is 99; nobody is in stage IV.</summary>
internal static class Trial
{
    private const string Schema = """
        {"target": "died", "primaryKey": "id", "fields": [
          {"name": "id", "type": "string"}, {"name": "arm", "type": "string", "categories": ["a", "b"]},
          {"name": "stage", "type": "string", "categories": ["I", "II", "III", "IV"]},
          {"name": "age", "type": "integer"}, {"name": "marker", "type": "number"},
          {"name": "w", "type": "number", "constraints": {"minimum": 0, "maximum": 5000}},
          {"name": "entry", "type": "date"}, {"name": "time", "type": "integer"},
          {"name": "died", "type": "boolean", "falseValues": ["0"], "trueValues": ["1"]},
          {"name": "exit", "type": "date"}, {"name": "visits", "type": "integer"}, {"name": "score", "type": "number"}]}
        """;

    private const string VisitsSchema = """
        {"fields": [
          {"name": "patient", "type": "string"}, {"name": "arm", "type": "string", "categories": ["a", "b"]},
          {"name": "week", "type": "integer"}, {"name": "pain", "type": "number"}, {"name": "fell", "type": "boolean"},
          {"name": "calls", "type": "integer"}, {"name": "noise", "type": "number"}, {"name": "centre", "type": "integer"}]}
        """;

    public static string PathOf(string file) =>
        Path.Combine(Repository.Root, "tests", "DemoFl.Tasks.Tests", "Analytics", "Studies", "Reference", file);

    public static Hospitals In(TemporaryFolder folder)
    {
        string[] lines = File.ReadAllLines(PathOf("trial.csv"));
        return new Hospitals(folder, Schema, [.. lines.Skip(1).Chunk(150).Select(rows => rows.Prepend(lines[0]).ToArray())]);
    }

    /// <summary>Thirty patients at each of four sites, with up to eight visits. One site has no falls, and one no calls.</summary>
    public static Hospitals VisitsIn(TemporaryFolder folder)
    {
        string[] lines = File.ReadAllLines(PathOf("visits.csv"));
        string header = lines[0].Replace("site", "centre", StringComparison.Ordinal);
        return new Hospitals(
            folder,
            VisitsSchema,
            [.. lines.Skip(1).GroupBy(line => line[0], (_, rows) => rows.Prepend(header).ToArray())]
        );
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
