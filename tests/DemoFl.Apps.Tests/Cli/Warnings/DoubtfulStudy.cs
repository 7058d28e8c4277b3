namespace DemoFl.Cli.Tests.Warnings;

/// <summary>A regression whose schema has an open question, and whose table at north ends with a row of totals.</summary>
internal static class DoubtfulStudy
{
    public const string Job = """
        task: regression
        schema: schema.json
        formula: age ~ y
        parties: 3
        heartbeat: 10s
        election-window: 0s
        """;

    public static readonly string[] Sites = ["north", "east", "south"];

    private const string Schema = """
        {"fields": [{"name": "age", "type": "number", "question": "Is it in years?"}, {"name": "y", "type": "integer"}], "target": "y"}
        """;

    /// <summary>Writes schema.json, and a table for each site.</summary>
    public static void WriteTo(TemporaryFolder folder)
    {
        folder.Write("schema.json", Schema);
        string rows = string.Concat(Enumerable.Range(0, 120).Select(i => $"p{i},{i % 20}.5,{i % 2}\n"));
        foreach (string site in Sites)
        {
            folder.Write($"{site}.csv", $"id,age,y\n{rows}{(site == "north" ? "Total,1200,60\n" : "")}");
        }
    }
}
