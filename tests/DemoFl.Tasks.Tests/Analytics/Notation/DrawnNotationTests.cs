using System.Globalization;
using System.Text;
using System.Text.Json;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Tests.Notation;

/// <summary>Each drawn call or formula of a new job gives R's own result on the same rows, or is refused with its true cause.</summary>
[Slow]
public sealed class DrawnNotationTests(ITestOutputHelper output) : InMemoryFolderTests
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly DrawnArguments _draw = new(TestSeeds.First);

    /// <summary>A fifth of the draws are formulas.</summary>
    private static int Draws =>
        Environment.GetEnvironmentVariable("DEMOFL_DRAWS") is { Length: > 0 } given
            ? int.Parse(given, CultureInfo.InvariantCulture)
            : Effort.Of(200, 3_000);

    [RPackagesFact("dplyr", "forcats", "lubridate", "stringr", "jsonlite")]
    public async Task Derive_DrawnCalls_EqualROrAreRefused()
    {
        string[][] tables = TablesOf(rows: 25, blanks: 0.15);
        var sites = new Hospitals(Folder, NotationTable.Schema, tables);
        var schema = TableSchema.Parse(Encoding.UTF8.GetBytes(NotationTable.Schema));
        double[][] rows = Read(Pooled(tables), schema);

        await CompareAsync(tables, Draws - (Draws / 5), new DrawnCalls(_draw).Derivation, text => Task.FromResult(Derive(text)));

        Answer Derive(string text)
        {
            var job = JobFactory.Make(sites.ValuesOf($"table-one | level=audited | columns=x | derive=value = {text}"));
            var scope = new ExpressionScope(schema);
            scope.Define(job.Settings["derive"]);
            return AnswerOf(scope.Bind("value"), rows);
        }
    }

    [RPackagesFact("dplyr", "forcats", "lubridate", "stringr", "jsonlite")]
    public async Task Fit_DrawnFormulas_EqualROrAreRefused()
    {
        string[][] tables = TablesOf(rows: 120, blanks: 0.02);
        var sites = new Hospitals(Folder, NotationTable.Schema, tables) { KeepsBooks = false };

        await CompareAsync(tables, Draws / 5, new DrawnCalls(_draw).Formula, FitAsync);

        async Task<Answer> FitAsync(string formula)
        {
            string task = formula.StartsWith("Surv", StringComparison.Ordinal) ? "cox" : "regression";
            var result = await sites.AskAsync($"{task} | level=audited | formula={formula}");
            Assert.DoesNotContain(result.Diagnostics, found => found.Code == "notation-read-otherwise");
            var coefficients = result.Tables.Single(table => table.Name == "coefficients").Rows.Select(row => (double?)row[1]);
            return new Answer { Numbers = [.. coefficients.Order()] };
        }
    }

    private static string[][] TablesOf(int rows, double blanks) =>
        [.. Enumerable.Range(0, 3).Select(site => NotationTable.Lines(TestSeeds.First + site, rows, blanks))];

    private static Answer AnswerOf(RowExpression variable, double[][] rows)
    {
        double?[] values = [.. rows.Select(variable.Evaluate).Select(value => double.IsNaN(value) ? null : (double?)value)];
        if (variable.Type != FieldType.Category)
        {
            return new Answer { Numbers = values };
        }

        string[] levels = [.. values.OfType<double>().Distinct().Order().Select(level => variable.Levels[(int)level])];
        return new Answer { Labels = [.. values.Select(level => level is null ? null : variable.Levels[(int)level])], Levels = levels };
    }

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

    private async Task CompareAsync(string[][] tables, int count, Func<string> next, Func<string, Task<Answer>> evaluateAsync)
    {
        (string Text, string[] Causes)[] draws = [.. Enumerable.Range(0, count).Select(_ => (next(), _draw.TakeCauses()))];
        Answer[] ofR = await EvaluateInRAsync(Pooled(tables), draws.Select(draw => draw.Text));
        List<string> wrong = [];
        int refused = 0;
        foreach (var ((text, causes), expected) in draws.Zip(ofR))
        {
            try
            {
                var answer = await evaluateAsync(text);
                if (!answer.Matches(expected))
                {
                    wrong.Add($"{text} gives {answer}, and R gives {expected}");
                }
            }
            catch (Exception refusal) when (refusal is FormatException or NoAnswerException)
            {
                refused++;
                string problem = refusal.Message[(refusal.Message.IndexOf("': ", StringComparison.Ordinal) + 1)..];
                if (!Array.Exists(causes, cause => problem.Contains(cause, StringComparison.Ordinal)))
                {
                    wrong.Add($"{text} is refused without its cause: {refusal.Message}");
                }
            }
        }

        output.WriteLine($"Of {count} draws, {count - refused} are answered and {refused} refused. {wrong.Count} are wrong.");
        Assert.True(wrong.Count == 0, string.Join('\n', wrong.Take(25)));
    }

    private string Pooled(string[][] tables)
    {
        var rows = tables.SelectMany((lines, site) => lines[1..].Select(line => $"{line},{site}"));
        return Folder.Write("pooled.csv", $"{tables[0][0]},site\n{string.Join('\n', rows)}\n");
    }

    private async Task<Answer[]> EvaluateInRAsync(string table, IEnumerable<string> texts)
    {
        string script = Path.Combine(Repository.Root, "tests", "DemoFl.Tasks.Tests", "Analytics", "Notation", "notation.R");
        string list = Folder.Write("texts.txt", string.Join('\n', texts) + "\n");
        var command = Started.Command("Rscript", ["--vanilla", script, table, list]);
        command.Environment["LC_ALL"] = "C.UTF-8";
        string printed = await Started.RunAsync(command).SucceededAsync();
        return
        [
            .. printed.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonSerializer.Deserialize<Answer>(line, Json)!),
        ];
    }

    /// <summary>An error, numbers, or each row's category with the order of those that occur.</summary>
    private sealed class Answer
    {
        public string[]? Error { get; init; }

        public double?[]? Numbers { get; init; }

        public string?[]? Labels { get; init; }

        public string[]? Levels { get; init; }

        public bool Matches(Answer other)
        {
            if (Numbers is not null)
            {
                return Numbers.Length == other.Numbers?.Length && Numbers.Zip(other.Numbers).All(pair => AreClose(pair.First, pair.Second));
            }

            return other.Labels is not null && AreSame(Labels!, other.Labels) && AreSame(Levels!, other.Levels!);
        }

        public override string ToString()
        {
            IEnumerable<object?>? values = Error ?? Labels?.Take(12) ?? Numbers?.Take(12).Cast<object?>();
            return $"[{string.Join(' ', values!.Select(value => value ?? "NA"))}] {string.Join(" < ", Levels ?? [])}";
        }

        private static bool AreClose(double? own, double? ofR) => own == ofR || Math.Abs((own - ofR) ?? 1) <= 1e-7;

        /// <summary>R writes an interval without a space, infinity as Inf, and truth values in capitals.</summary>
        private static bool AreSame(string?[] own, string?[] ofR) => own.Select(Plain).SequenceEqual(ofR.Select(Plain));

        private static string? Plain(string? label) =>
            label switch
            {
                "true" or "false" => label.ToUpperInvariant(),
                ['(' or '[', ..] => label.Replace(" ", "", StringComparison.Ordinal).ToUpperInvariant(),
                _ => label,
            };
    }
}
