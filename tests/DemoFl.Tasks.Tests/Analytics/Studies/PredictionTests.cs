using System.Text.Json.Nodes;
using DemoFl.Analytics.Studies;
using DemoFl.Reporting;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>A fitted formula's covariance matrix and predictions equal R's, which validation.R has written.</summary>
[Slow]
public sealed class PredictionTests : InMemoryFolderTests
{
    private static readonly Dictionary<string, JsonNode> Cases = CasesOf("predictions");

    public static TheoryData<string> Jobs => [.. Cases.Keys];

    internal static Dictionary<string, JsonNode> CasesOf(string kind) =>
        JsonNode.Parse(File.ReadAllText(Trial.PathOf("validation.json")))![kind]!
            .AsArray()
            .ToDictionary(c => (string)c!["job"]![0]!, c => c!);

    internal static double[] NumbersOf(JsonNode? array) => [.. array!.AsArray().Select(number => (double?)number ?? double.NaN)];

    internal static void AssertClose(double[] expected, IEnumerable<double> actual, double tolerance = 1e-6) =>
        Assert.Equal(expected, actual, (a, b) => a.Equals(b) || Math.Abs(a - b) <= tolerance * Math.Clamp(Math.Abs(a), 1e-3, 100));

    [Theory]
    [MemberData(nameof(Jobs))]
    public async Task Predict_NewRows_EqualsR(string job)
    {
        bool isMixed = job.Contains("patient", StringComparison.Ordinal);
        var result = await (isMixed ? Trial.VisitsIn(Folder) : Trial.In(Folder)).AskAsync($"{job} | level=audited");
        var (model, rows) = Open(result, Trial.PathOf("new.csv"));
        double[] predictors = Array.ConvertAll(rows, row => model.PredictorAt(row));

        AssertClose(NumbersOf(Cases[job]["predictor"]), predictors);
        AssertClose(NumbersOf(Cases[job]["mean"]), predictors.Select(model.Response));
        AssertClose(NumbersOf(Cases[job]["error"]), rows.Select(model.ErrorAt));
        AssertClose(NumbersOf(Cases[job]["covariance"]), result.Tables[^1].Rows.SelectMany(row => row.Skip(1).Cast<double>()));
    }

    [Fact]
    public async Task Predict_CategoryWithoutRowsInTheFit_IsUndefined()
    {
        var result = await Trial.In(Folder).AskAsync("regression | formula=died ~ stage | level=audited");
        var (model, rows) = Open(result, Folder.Write("new.csv", "stage\nIV\nIII\n"));

        Assert.Equal([true, false], rows.Select(row => double.IsNaN(model.PredictorAt(row))));
    }

    [Theory]
    [InlineData("died ~ arm + stage", true)]
    [InlineData("died ~ arm + nearly", false)]
    public async Task Covariance_AtStrict_IsShownOnlyWithoutASmallCell(string formula, bool isShown)
    {
        // Five rows of arm a are nearly, and half of those of arm b.
        var random = new Random(3);
        string Row(int i) => $"{random.Next(2)},{"ab"[i % 2]},{"xy"[random.Next(2)]},{(i < 10 || (i % 4 == 1) ? "yes" : "no")}";
        string schema = """
            {"fields": [{"name": "died", "type": "integer"}, {"name": "arm", "type": "string", "categories": ["a", "b"]},
              {"name": "stage", "type": "string", "categories": ["x", "y"]}, {"name": "nearly", "type": "boolean"}]}
            """;
        string[][] tables =
        [
            .. Enumerable.Range(0, 900).Select(Row).Chunk(300).Select(rows => rows.Prepend("died,arm,stage,nearly").ToArray()),
        ];

        var result = await new Levels.Hospitals(Folder, schema, tables).AskAsync($"regression | formula={formula}");

        Assert.Equal(isShown, result.Tables.Any(table => table.Name == "covariance"));
        Assert.Equal(isShown, FormulaModel.Parse(result.Model).Covariance is not null);
        Assert.NotEqual(isShown, result.Notes.Any(note => note.Contains("is withheld", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("\"formulaModel\": 1", "\"formulaModel\": 2")]
    [InlineData("died ~ stage", "died ~ stage + age")]
    [InlineData("died ~ stage", "died ~ arm")]
    [InlineData("died ~ stage", "died ~ unknown")]
    [InlineData("binomial", "gamma")]
    [InlineData("\"coefficients\": [", "\"coefficients\": [{\"term\": \"more\"},")]
    [InlineData("\"covariance\": [", "\"covariance\": [null,")]
    public async Task Open_ADamagedFile_IsInvalid(string text, string replacement)
    {
        var result = await Trial.In(Folder).AskAsync("regression | formula=died ~ stage | level=audited");

        Assert.Throws<InvalidDataException>(() =>
            new FormulaPredictor(FormulaModel.Parse(result.Model.Replace(text, replacement, StringComparison.Ordinal)))
        );
    }

    internal static (FormulaPredictor Model, double[][] Rows) Open(TaskResult result, string table)
    {
        var model = new FormulaPredictor(FormulaModel.Parse(result.Model));
        var values = new List<double[]>();
        using var rows = SchemaRows.Open(table, model.Schema, fields: [.. model.Fields]);
        while (rows.Read())
        {
            values.Add([.. model.Schema.Fields.Select((_, field) => rows[field])]);
        }

        return (model, [.. values]);
    }
}
