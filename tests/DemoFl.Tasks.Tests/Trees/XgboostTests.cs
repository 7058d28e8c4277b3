using System.Globalization;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>XGBoost loads exported models and gives the same predictions on new rows.</summary>
[Slow]
public sealed class XgboostTests : FolderTests
{
    private const int Rows = 10_000;

    private static readonly TreeSettings Some = new()
    {
        Rounds = 20,
        Depth = 5,
        LearningRate = 0.2,
        HeldOut = 0,
    };

    /// <summary>
    /// Prints the largest prediction difference per format (relative for values above 1), and saves each model again from XGBoost.
    /// </summary>
    private const string Compare = """
        import sys, numpy, xgboost
        folder, types = sys.argv[1], sys.argv[2].split(',')
        rows = numpy.genfromtxt(folder + '/rows.csv', delimiter=',', dtype=numpy.float32)
        ours = numpy.loadtxt(folder + '/ours.csv', delimiter=',', ndmin=2)
        for name in ('model.json', 'model.ubj'):
            booster = xgboost.Booster(model_file=folder + '/' + name)
            data = xgboost.DMatrix(rows, feature_names=booster.feature_names, feature_types=types, enable_categorical=True)
            theirs = booster.predict(data).reshape(len(ours), -1)
            print(numpy.max(numpy.abs(theirs - ours) / numpy.maximum(1, numpy.abs(ours))))
            booster.save_model(folder + '/saved-' + name)
        """;

    [PythonFact("xgboost", "numpy")]
    public Task Model_OfTwoClasses_PredictsTheSameThere() => CompareAsync(Patients.Sick);

    [PythonFact("xgboost", "numpy")]
    public Task Model_OfThreeClasses_PredictsTheSameThere() => CompareAsync(Patients.Stage);

    [PythonFact("xgboost", "numpy")]
    public Task Model_OfNumbers_PredictsTheSameThere() => CompareAsync(Patients.Days);

    [PythonFact("xgboost", "numpy")]
    public Task Model_OfCounts_PredictsTheSameThere() => CompareAsync(Patients.Visits);

    [Theory]
    [InlineData("[5E-1,5E-1,5E-1]", 1, 1)]
    [InlineData("[0E0,6.931472E-1,1.0986123E0]", 2, 3)]
    public void Read_BaseScorePerClass_AddsEachToItsMargin(string scores, double second, double third)
    {
        using var file = new MemoryStream();
        var leaf = new TreeNode(0, 30);
        XgboostFile.Write(
            new BoostedTrees(
                Patients.Stage,
                0.5f,
                [
                    [leaf],
                    [leaf],
                    [leaf],
                ]
            ),
            file,
            isBinary: false
        );
        var json = System.Text.Json.Nodes.JsonNode.Parse(file.ToArray())!;
        json["learner"]!["learner_model_param"]!["base_score"] = scores;

        float[] odds = TreesFile.Read(Folder.Write("saved.json", json.ToJsonString())).Predict([50, 10, 2, 1]);

        Assert.Equal(second, odds[1] / odds[0], 1e-5);
        Assert.Equal(third, odds[2] / odds[0], 1e-5);
    }

    private static string Text(IEnumerable<float> values) =>
        string.Join(',', values.Select(v => v.ToString("R", CultureInfo.InvariantCulture)));

    private async Task CompareAsync(TableTask task)
    {
        string header = string.Join(',', task.Schema.Fields.Select(f => f.Name)),
            known = Folder.Write("known.csv", Table(1)),
            fresh = Folder.Write("fresh.csv", Table(2));
        using var rows = SchemaRows.Open(known, task.Schema);
        var model = PooledTrees.Grow(task, Some, rows, known, threads: 2);
        foreach (string name in new[] { TreesFile.Json, TreesFile.Binary })
        {
            using var file = File.Create(Folder[name]);
            XgboostFile.Write(model, file, XgboostFile.IsBinary(name));
        }

        await WriteRowsAsync(model, fresh);
        string types = string.Join(',', model.Inputs.Features.Select(f => f.HasLevels ? "c" : "float"));
        string[] differences = (await Interpreter.RunAsync("-c", Compare, Folder.Path, types).SucceededAsync()).Split(
            '\n',
            StringSplitOptions.RemoveEmptyEntries
        );
        Assert.Equal(2, differences.Length);
        Assert.All(differences, d => Assert.InRange(double.Parse(d, CultureInfo.InvariantCulture), 0, 1e-6));

        float[] expected = model.Predict([50, 10, 2, 1]);
        Assert.Equal(expected, TreesFile.Read(Folder[TreesFile.Json]).Predict([50, 10, 2, 1]));
        Assert.Equal(expected, TreesFile.Read(Folder[TreesFile.Binary]).Predict([50, 10, 2, 1]));

        // XGBoost's export loses the last bit of some values.
        Assert.All(new[] { "saved-model.json", "saved-model.ubj" }, name =>
            Assert.All(TreesFile.Read(Folder[name]).Predict([50, 10, 2, 1]).Zip(expected), p => Assert.Equal(1, p.First / p.Second, 1e-5))
        );

        string Table(int seed) => $"{header}\n{string.Join('\n', Patients.Lines(task, Rows, seed))}\n";
    }

    /// <summary>Writes new rows in XGBoost's encoding, and the model's predictions for them.</summary>
    private async Task WriteRowsAsync(BoostedTrees model, string path)
    {
        var inputs = new TreeInputs(model.Task.Schema);
        var values = new float[model.Inputs.Features.Length];
        using var rows = SchemaRows.Open(path, model.Task.Schema);
        List<string> lines = [],
            answers = [];
        while (rows.Read())
        {
            inputs.Write(rows, values);
            lines.Add(Text(values).Replace("NaN", "nan", StringComparison.Ordinal));
            float[] answer = model.Predict(values);
            answers.Add(Text(answer.Length == 2 ? answer[1..] : answer));
        }

        await File.WriteAllLinesAsync(Folder["rows.csv"], lines);
        await File.WriteAllLinesAsync(Folder["ours.csv"], answers);
    }
}
