using System.Text.Json;
using DemoFl.Analytics.Tests.Levels;

namespace DemoFl.Analytics.Tests.Notation;

/// <summary>
/// Three sites with a column of each kind that a formula codes differently. Untreated rows have the dose 0, a fifth of the weights are 0,
/// and some rows have no trials. Nobody is in the ward west.
/// </summary>
internal static class FormulaTable
{
    public const string Schema = """
        {"fields": [
          {"name": "y", "type": "number"}, {"name": "x", "type": "number"}, {"name": "age", "type": "integer"},
          {"name": "treated", "type": "boolean", "trueValues": ["1"], "falseValues": ["0"]},
          {"name": "smoker", "type": "boolean", "trueValues": ["1"], "falseValues": ["0"]},
          {"name": "flag", "type": "boolean", "trueValues": ["TRUE"], "falseValues": ["FALSE"]},
          {"name": "arm", "type": "string", "categories": ["a", "b", "c"]}, {"name": "sex", "type": "string", "categories": ["f", "m"]},
          {"name": "n", "type": "integer", "constraints": {"minimum": 0, "maximum": 2}}, {"name": "dose", "type": "number"},
          {"name": "w", "type": "number"}, {"name": "events", "type": "integer"}, {"name": "trials", "type": "integer"},
          {"name": "time", "type": "integer"}, {"name": "ward", "type": "string", "categories": ["east", "south", "west"]}]}
        """;

    private const string Header = "y,x,age,treated,smoker,flag,arm,sex,n,dose,w,events,trials,time,ward";

    public static Hospitals In(TemporaryFolder folder, int rows)
    {
        var random = new Random(11);
        return new Hospitals(folder, Schema, [Table(), Table(), Table()]) { KeepsBooks = false };

        string[] Table() => [Header, .. Enumerable.Range(0, rows).Select(_ => Row(random))];
    }

    public static string Pooled(TemporaryFolder folder, Hospitals sites)
    {
        var rows = sites.Rows.SelectMany((lines, site) => lines.Select(line => $"{line},{site}"));
        return folder.Write("pooled.csv", $"{Header},site\n{string.Join('\n', rows)}\n");
    }

    /// <summary>The value of each call, which formulas.R evaluates on the pooled rows.</summary>
    public static async Task<T[]> EvaluateInRAsync<T>(TemporaryFolder folder, Hospitals sites, IEnumerable<string> calls)
    {
        string script = Path.Combine(Repository.Root, "tests", "DemoFl.Tasks.Tests", "Analytics", "Notation", "formulas.R");
        string list = folder.Write("calls.txt", string.Join('\n', calls) + "\n");
        var command = Started.Command("Rscript", ["--vanilla", script, Pooled(folder, sites), list]);
        string printed = await Started.RunAsync(command).SucceededAsync();
        return [.. printed.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonSerializer.Deserialize<T>(line)!)];
    }

    private static string Row(Random random)
    {
        double x = random.Next(-300, 300) / 100.0;
        int treated = random.Next(2);
        int trials = random.Next(12);
        object[] cells =
        [
            x + treated + (random.Next(500) / 100.0),
            x,
            random.Next(30, 80),
            treated,
            random.Next(2),
            OneOf("TRUE", "FALSE"),
            OneOf("a", "b", "c"),
            OneOf("f", "m"),
            random.Next(3),
            treated * random.Next(5, 90),
            random.Next(5) == 0 ? 0 : random.Next(50, 300) / 100.0,
            Enumerable.Range(0, trials).Count(_ => random.NextDouble() < 0.4 + (x / 10)),
            trials,
            random.Next(1, 400),
            OneOf("east", "south"),
        ];
        return string.Join(',', cells.Select(cell => FormattableString.Invariant($"{cell}")));

        string OneOf(params string[] values) => values[random.Next(values.Length)];
    }
}
