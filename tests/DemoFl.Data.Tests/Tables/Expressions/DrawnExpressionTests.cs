using System.Globalization;
using System.Text;
using DemoFl.Tables.Expressions;

namespace DemoFl.Tables.Tests.Expressions;

/// <summary>R and DemoFl read the same file, and evaluate the same texts on it.</summary>
[Slow]
public sealed class DrawnExpressionTests(ITestOutputHelper output) : FolderTests
{
    private const int Rows = 60;

    private static int Draws =>
        Environment.GetEnvironmentVariable("DEMOFL_DRAWS") is { Length: > 0 } given
            ? int.Parse(given, CultureInfo.InvariantCulture)
            : Effort.Of(300, 2_000);

    [RPackagesFact("base")]
    public async Task Evaluate_AsSubmitted_EqualsR()
    {
        var drawn = new DrawnExpressions(TestSeeds.First);
        var schema = TableSchema.Parse(Encoding.UTF8.GetBytes(DrawnExpressions.Schema));
        string table = Folder.Write("table.csv", drawn.Table(Rows));
        string[] texts = [.. Enumerable.Range(0, Draws).Select(_ => drawn.Next())];
        double[][] ofR = await EvaluateInRAsync(table, texts);
        double[][] rows = Read(table, schema);

        List<string> wrong = [];
        int undefined = 0;
        foreach (var (index, text) in texts.Index())
        {
            var expression = new ExpressionScope(schema).Bind(RNotation.WriteOut(text));
            double[] values = Array.ConvertAll(rows, row => expression.Evaluate(row));
            undefined += FirstDifference(ofR[2 * index], values) is null ? 0 : 1;
            double[] expected = ofR[(2 * index) + 1];
            if (FirstDifference(expected, values) is { } at)
            {
                wrong.Add($"{text} is {values[at]} in row {at}, and {expected[at]} in R");
            }
        }

        int withIn = texts.Count(RMembership.IsIn);
        output.WriteLine($"{texts.Length} expressions on {Rows} rows, {withIn} with %in%: {undefined} differ from plain R in some row,");
        output.WriteLine($"and {wrong.Count} differ once undefined results are missing.");
        Assert.True(wrong.Count == 0, string.Join('\n', wrong.Take(20)));
    }

    private static int? FirstDifference(double[] expected, double[] values) =>
        Enumerable.Range(0, Rows).Cast<int?>().FirstOrDefault(row => !AreClose(expected[row!.Value], values[row.Value]));

    private static bool AreClose(double expected, double value) =>
        expected.Equals(value) || Math.Abs(expected - value) <= 1e-12 * Math.Max(1, Math.Abs(value));

    private static double[][] Read(string table, TableSchema schema)
    {
        using var reader = SchemaRows.Open(table, schema);
        List<double[]> rows = [];
        while (reader.Read())
        {
            rows.Add(reader.Values.ToArray());
        }

        return [.. rows];
    }

    private async Task<double[][]> EvaluateInRAsync(string table, string[] texts)
    {
        string script = Path.Combine(Repository.Root, "tests", "DemoFl.Data.Tests", "Tables", "Expressions", "expressions.R");
        string list = Folder.Write("expressions.txt", string.Join('\n', texts) + "\n");
        string printed = await Started.RunAsync(Started.Command("Rscript", ["--vanilla", script, table, list])).SucceededAsync();
        return Array.ConvertAll(PartsOf(printed, '\n'), line =>
            Array.ConvertAll(PartsOf(line, ' '), value => double.Parse(value, CultureInfo.InvariantCulture))
        );

        static string[] PartsOf(string text, char separator) =>
            text.Split(separator, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }
}
