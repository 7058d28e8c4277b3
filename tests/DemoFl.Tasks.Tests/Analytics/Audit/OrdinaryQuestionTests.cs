using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>What the linear test costs an honest analyst. <c>scripts/differential disclosure</c> runs these at their full size.</summary>
[Slow]
public sealed class OrdinaryQuestionTests(ITestOutputHelper output)
{
    private static readonly bool IsFullSize = Environment.GetEnvironmentVariable("DEMOFL_SEQUENCES") is not null;

    /// <summary>A refusal is needed if the question's rows, or a group's, differ from an earlier answer's in 1 to 9 pooled rows.</summary>
    [DataFact("tables")]
    public async Task Ask_DrawnQuestionsOnRealRows_AreRarelyRefusedWithoutNeed()
    {
        await AskDrawnAsync(withLinearTest: true);
        if (IsFullSize)
        {
            await AskDrawnAsync(withLinearTest: false);
        }
    }

    [Fact]
    public void Test_TwoHundredEarlierVectors_AllocatesFarLessThanTheirMatrix()
    {
        const int Columns = 20;
        int rows = IsFullSize ? 1_000_000 : 50_000;
        var random = new Random(1);
        double[][] values =
        [
            .. Enumerable.Range(0, Columns).Select(_ => Enumerable.Range(0, rows).Select(_ => random.NextDouble()).ToArray()),
        ];
        string schema = new TableSchema([.. values.Select((_, i) => new SchemaField($"x{i}", FieldType.Number))]).ToJson();
        var products = Enumerable
            .Range(1, Columns - 1)
            .SelectMany(i => Enumerable.Range(1, i), (i, j) => new WeightVariable[] { new($"x{i}"), new($"x{j}") });
        var terms = products.Concat(Enumerable.Range(1, Columns - 1).Select(i => new WeightVariable[] { new($"x{i}") }));
        QuestionWeights[] questions =
        [
            .. terms
                .Chunk(10)
                .Select(chunk => new QuestionWeights("model", schema, [new(["x0"], chunk, [0])])
                {
                    Columns = Enumerable.Range(0, Columns).ToDictionary(i => i, i => $"x{i}"),
                }),
        ];

        long allocated = GC.GetAllocatedBytesForCurrentThread();
        var clock = Stopwatch.StartNew();
        var before = Environment.CpuUsage.TotalTime;
        var vectors = new WeightVectors(questions, rows, (_, _) => field => values[field]);
        var test = new LinearTest(vectors, questions.Length - 1, persons: null, recent: null, default);
        bool passes = !test.Combined().Any() && !test.CloseGroups(10).Any();
        allocated = GC.GetAllocatedBytesForCurrentThread() - allocated;

        output.WriteLine(
            $"{rows:N0} rows and {vectors.Count} vectors: {clock.Elapsed.TotalSeconds:0.0} s, "
                + $"{(Environment.CpuUsage.TotalTime - before).TotalSeconds:0.0} CPU-s, {allocated >> 20} MB allocated in all."
        );
        Assert.Equal((true, 210), (passes, vectors.Count));
        Assert.InRange(allocated, 0, (40L << 20) + (rows * 30L));
    }

    private static (TableSchema Schema, Hospitals Sites, Dictionary<string, List<double>> Columns) Churn(TemporaryFolder folder)
    {
        string place = Path.Combine(DataFactAttribute.PathOf("tables"), "churn");
        var fields = File.ReadLines(Path.Combine(place, "columns.csv"))
            .Skip(2)
            .Select(line => line.Split(','))
            .Select(cells => new JsonObject
            {
                ["name"] = cells[0],
                ["type"] = cells[3] is "" ? "number" : "string",
                ["categories"] = new JsonArray([
                    .. cells[3].Split('|', StringSplitOptions.RemoveEmptyEntries).Select(level => (JsonNode)level),
                ]),
            });
        string json = new JsonObject { ["target"] = "Churn", ["fields"] = new JsonArray([.. fields]) }.ToJsonString();
        var schema = TableSchema.Parse(Encoding.UTF8.GetBytes(json));
        var columns = schema.Fields.ToDictionary(field => field.Name, _ => new List<double>());
        var tables = new List<string[]>();
        foreach (string path in Directory.GetFiles(place, "operator-*").Order(StringComparer.Ordinal))
        {
            using var rows = SchemaRows.Open(path, schema);
            List<string> lines = [string.Join(',', columns.Keys)];
            while (rows.Read())
            {
                lines.Add(string.Join(',', schema.Fields.Select((field, i) => TextOf(field, rows[i]))));
                schema.Fields.Index().ToList().ForEach(field => columns[field.Item.Name].Add(rows[field.Index]));
            }

            tables.Add([.. lines]);
        }

        return (schema, new Hospitals(folder, json, [.. tables]), columns);

        static string TextOf(SchemaField field, double value)
        {
            if (double.IsNaN(value))
            {
                return "";
            }

            if (field.HasLevels)
            {
                return field.Levels[(int)value];
            }

            return value.ToString(CultureInfo.InvariantCulture);
        }
    }

    private async Task AskDrawnAsync(bool withLinearTest)
    {
        using var folder = TemporaryFolder.InMemory();
        var (schema, sites, columns) = Churn(folder);
        sites.IsAudited = !withLinearTest;
        var random = new Random(1);
        var answered = new List<(string[] Columns, bool[] Rows)>();
        int needless = 0;
        int questions = IsFullSize ? 100 : 4;
        string[] inputs = [.. schema.Inputs.Select(field => schema.Fields[field].Name).Except(["tenure"])];
        string[] factors =
        [
            .. schema.Inputs.Select(field => schema.Fields[field]).Where(field => field.HasLevels).Select(field => field.Name),
        ];
        for (int i = 0; i < questions; i++)
        {
            string by = factors[random.Next(factors.Length)];
            string[] terms = [.. random.GetItems(inputs, random.Next(2, 6)).Distinct().Except([by]).DefaultIfEmpty("MonthlyCharges")];
            var (question, read) = random.Next(8) switch
            {
                < 3 => ($"table-one | by={by} | columns={string.Join(',', terms)}", (string[])[by, .. terms]),
                < 6 => ($"regression | formula=Churn ~ {string.Join(" + ", terms)}", ["Churn", .. terms]),
                6 => ($"survival | formula=Surv(tenure, Churn) ~ {by}", ["Churn", "tenure", by]),
                _ => ($"cox | formula=Surv(tenure, Churn) ~ {string.Join(" + ", terms)}", ["Churn", "tenure", .. terms]),
            };
            bool[] rows = [.. columns["Churn"].Select((_, row) => read.All(name => !double.IsNaN(columns[name][row])))];
            try
            {
                await sites.AskAsync(question);
                answered.Add((read, rows));
            }
            catch (NoAnswerException refusal)
            {
                bool isNeeded =
                    refusal.Message.Contains("collinear", StringComparison.Ordinal)
                    || answered.Exists(earlier => earlier.Rows.Zip(rows).Count(row => row.First != row.Second) is > 0 and < 10);
                needless += isNeeded ? 0 : 1;
                string reason = refusal.Message[..Math.Min(70, refusal.Message.Length)];
                output.WriteLine($"{(isNeeded ? "Refused" : "Refused needlessly")}: {question}: {reason}");
            }
        }

        string rules = withLinearTest ? "All rules" : "Without the linear test and readings";
        output.WriteLine($"{rules}: {answered.Count} of {questions} answered, {needless} refused needlessly.");
        Assert.InRange(needless, 0, questions / 20);
        Assert.InRange(answered.Count, questions / 2, questions);
    }
}
