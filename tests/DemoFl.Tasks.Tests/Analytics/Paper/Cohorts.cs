using DemoFl.Analytics.Tests.Levels;

namespace DemoFl.Analytics.Tests.Paper;

/// <summary>The tables of cohorts.R, and the scripts that make and analyse them.</summary>
internal static class Cohorts
{
    private const string Schema = """
        {"fields": [
          {"name": "arm", "type": "string", "categories": ["a", "b"]}, {"name": "sex", "type": "string", "categories": ["f", "m"]},
          {"name": "stage", "type": "string", "categories": ["I", "II", "III", "IV"]},
          {"name": "age", "type": "integer"}, {"name": "w", "type": "number"}, {"name": "untied", "type": "number"},
          {"name": "time", "type": "integer"}, {"name": "status", "type": "integer"}, {"name": "entry", "type": "integer"},
          {"name": "y", "type": "integer", "constraints": {"minimum": 0, "maximum": 1}}, {"name": "visits", "type": "integer"}]}
        """;

    /// <summary>The number of drawn studies that <c>scripts/differential paper</c> asks for; null in an ordinary run.</summary>
    public static int? Draws => int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_DRAWS"), out int asked) ? asked : null;

    public static Task<string> RunRAsync(string script, params string[] arguments)
    {
        string path = Path.Combine(Repository.Root, "tests", "DemoFl.Tasks.Tests", "Analytics", "Paper", script);
        var patience = TimeSpan.FromMinutes(Draws is null ? 5 : 120);
        return Started.RunAsync(Started.Command("Rscript", ["--vanilla", path, .. arguments]), patience: patience).SucceededAsync();
    }

    /// <summary>The sites of a table whose first column names them.</summary>
    public static Hospitals SitesOf(TemporaryFolder folder, string[] lines, string schema = Schema)
    {
        var bySite = lines.Skip(1).GroupBy(line => line[..line.IndexOf(',', StringComparison.Ordinal)]);
        return new Hospitals(folder, schema, [.. bySite.Select(rows => rows.Prepend(lines[0]).ToArray())]);
    }
}
