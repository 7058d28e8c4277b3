using System.Collections.Concurrent;
using System.Text;
using DemoFl.Tables;

namespace DemoFl.Learning.Tests.Subjects;

/// <summary>Columns that a model's preprocessing could lose: each is drafted so that it is learned from, or named in a warning.</summary>
public sealed class UnusualColumnTests : InMemoryFolderTests
{
    private const string Plain = """
        {"target": "y", "fields": [{"name": "x", "type": "number"}, {"name": "y", "type": "number"}]}
        """;

    [Theory]
    [InlineData("yes")]
    [InlineData("1")]
    [InlineData("7")]
    public void Describe_OneValueOrBlank_AddsAnIndicator(string tick)
    {
        Assert.True(TableDescription.Of(Table(i => $"{(i % 3 == 0 ? tick : "")}"), "y").Fields[0].Indicator);
        Assert.False(TableDescription.Of(Table(_ => $"{tick}"), "y").Fields[0].Indicator);
    }

    [Fact]
    public void Describe_MostlyZeros_KeepsThemAsValues() =>
        Assert.Empty(TableDescription.Of(Table(i => $"{(i % 3 == 0 ? 100 + i : 0)}"), "y").Fields[0].Missing);

    [Fact]
    public void Describe_ColumnThatFloat32CannotResolve_IsStandardisedBeforeItIsRounded()
    {
        string path = Table(i => $"{1e9 + (i / 4.0)}");
        var schema = Parse(TableDescription.Of(path, "y").ToFileJson());
        var task = TableTask.Parse(new TableTask(schema.ForModels()).Where("y >= 0").Text);

        var rows = SchemaExamples.Read(path, task, null, new TableOptions()).Examples;
        Assert.Equal(Enumerable.Range(0, 90).Select(i => ((i / 4f) - 10) / 5), Enumerable.Range(0, 90).Select(i => rows.FeaturesOf(i)[0]));
        Assert.Empty(Warnings(task, path));

        // Earlier nodes must refuse the model's schema, and only that.
        Assert.Contains("release 4", task.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("release 4", new TableTask(schema).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Prepare_ConstantsOfANarrowerSite_StillStandardisesTheColumn()
    {
        var schema = Parse(TableDescription.Of(Table(i => $"{1e9 + (i / 4.0)}"), "y").ToFileJson());
        schema = new TableSchema([schema.Fields[0] with { Minimum = null, Maximum = null }, schema.Fields[1]], "y");
        float[] layer = new float[PreparationLayer.LengthFor(1)];
        Assert.Empty(Prepare(new TableTask(schema.ForModels()), Table(i => $"{1e9 + (i % 2 * 1e5)}"), layer));

        // Half of the inputs are (0 - 10) / 5, and the others 20,000 more.
        Assert.Equal([9998, 1e-4f], layer[..2]);
    }

    [Theory]
    [InlineData(0.25, 5.0)]
    [InlineData(10, 200.0)]
    [InlineData(1e5, null)]
    public void Extend_ByASiteThatSpreadsMore_WidensOrRemovesTheScale(double step, double? scale)
    {
        var schema = Parse(TableDescription.Of(Table(i => $"{1e9 + (i / 4.0)}"), "y").ToFileJson());

        var extended = Parse(SchemaExtension.Of(Table(i => $"{1e9 + (i * step)}"), schema).Schema.ToFileJson());

        Assert.Equal(scale, extended.ForModels().Fields[0].FixedScale?.Scale);
    }

    [Theory]
    [InlineData(0.25, false)]
    [InlineData(10, true)]
    public void Read_UnderAnEpsilon_WarnsTheOwnerOfValuesFarBeyondTheScale(double step, bool warns)
    {
        var task = new TableTask(Parse(TableDescription.Of(Table(i => $"{1e9 + (i / 4.0)}"), "y").ToFileJson()).ForModels());
        string path = Table(i => $"{1e9 + (i * step)}");
        var warnings = new ConcurrentBag<string>();
        TableRead.Warned += warnings.Add;
        SchemaExamples.Read(path, task, null, new TableOptions(), forPrivacy: true);
        TableRead.Warned -= warnings.Add;
        Assert.Equal(warns, warnings.Any(warning => warning.StartsWith($"{path}: values of 'x' lie over", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("\"scale\": \"ordinal\"", "scale")]
    [InlineData("\"center\": 5", "center")]
    [InlineData("\"center\": 100, \"scale\": 15", "center scale")]
    public void Parse_CenterOrScaleOfAnotherMeaning_IsIgnored(string properties, string ignored)
    {
        var schema = Parse(Plain.Replace("\"name\": \"x\"", $"\"name\": \"x\", {properties}", StringComparison.Ordinal));
        Assert.Equal(new TableTask(Parse(Plain)).Text, new TableTask(schema.ForModels()).Text);
        Assert.Equal(ignored.Split(' '), SchemaFile.Ignored(schema.Fields[0]));
    }

    [Fact]
    public void Prepare_ColumnThatFloat32Rounds_IsRefusedUnlessItHasACenter()
    {
        string path = Table(i => $"{1e9 + i}");
        string centered = Plain.Replace("\"name\": \"x\"", "\"name\": \"x\", \"center\": 1e9, \"scale\": 1", StringComparison.Ordinal);

        var refusal = Assert.Throws<UnusableSumException>(() => Warnings(new TableTask(Parse(Plain)), path));

        Assert.StartsWith("the values of 'x' lie too close together for float32", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(Warnings(new TableTask(Parse(centered).ForModels()), path));
    }

    [Fact]
    public void Prepare_ColumnWithOneValueAsFloat32_Warns() =>
        Assert.StartsWith(
            "the model ignores 'x', which has one value",
            Assert.Single(Warnings(new TableTask(Parse(Plain)), Table(i => $"{1e9 + (i * 0.01)}"))),
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData(500, 150, true)]
    [InlineData(500, 500, true)]
    [InlineData(151, 150, false)]
    public void Read_UnderAnEpsilon_WarnsTheOwnerOfLooseBounds(double maximum, double first, bool warns)
    {
        string path = Table(i => $"{(i == 0 ? first : 150 + (i / 100.0))}");
        var warnings = new ConcurrentBag<string>();
        var fields = Parse(Plain).Fields;
        var task = new TableTask(new TableSchema([fields[0] with { Minimum = 150, Maximum = maximum }, fields[1]], "y"));
        TableRead.Warned += warnings.Add;
        SchemaExamples.Read(path, task, null, new TableOptions(), forPrivacy: true);
        TableRead.Warned -= warnings.Add;
        Assert.Equal(warns, warnings.Any(warning => warning.StartsWith($"{path}: most values of 'x' span", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(1, "", true)]
    [InlineData(1, "\"center\": 1e9, \"scale\": 1, ", false)]
    [InlineData(1e5, "", false)]
    public void Objection_BoundsThatFloat32CannotResolve_NeedACenter(double width, string properties, bool isRefused)
    {
        var fields = Parse(Plain.Replace("\"name\": \"x\"", $"{properties}\"name\": \"x\"", StringComparison.Ordinal)).Fields;
        SchemaField[] bounded = [fields[0] with { Minimum = 1e9, Maximum = 1e9 + width }, fields[1] with { Minimum = 0, Maximum = 1 }];

        string? objection = PublicBounds.Objection(new TableTask(new TableSchema([.. bounded], "y").ForModels()));

        Assert.Equal(isRefused ? true : null, objection?.StartsWith("the bounds of 'x' lie too close", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1e6, false, true)]
    [InlineData(1e6, true, false)]
    [InlineData(90, false, false)]
    public void Impute_MedianOfAHeavyTail_Warns(double largest, bool hasIndicator, bool warns)
    {
        var fields = Parse(Plain).Fields;
        var task = new TableTask(new TableSchema([fields[0] with { Fill = FillIn.Median, Indicator = hasIndicator }, fields[1]], "y"));
        string lines = string.Concat(Enumerable.Range(0, 900).Select(i => $"{i % 90},{i}\n"));
        string path = Folder.Write("tail.csv", $"x,y\n{largest},0\n{lines}");
        var imputation = new TableImputation(task);
        var layer = new float[PreparationLayer.LengthFor(task.Inputs.All.Length)];
        Prepare(task, path, layer);
        var rows = SchemaExamples.Read(path, task, null, new TableOptions()).Examples;
        var warnings = imputation.Apply(imputation.Measure(rows, layer), layer);
        Assert.Equal(warns, warnings.Exists(warning => warning.Text.Contains("imputed for 'x' is coarse", StringComparison.Ordinal)));
    }

    [Fact]
    public void Poisson_CountsNear500_DivergeAtTheUsualRateAndFitAtTheAdvisedOne()
    {
        var fields = Parse(Plain).Fields;
        var task = new TableTask(new TableSchema([fields[0], fields[1] with { Maximum = 700 }], "y"), LossKind.Poisson);
        float[] inputs = [.. Enumerable.Range(0, 400).Select(i => (i - 200) / 120f)];
        var model = DemoFl.Learning.Models.Build("softmax", task.Build("softmax").Input, task.Objective);
        var trainer = new LocalTrainer(model, new Dataset(model.Input, inputs, Array.ConvertAll(inputs, x => 500 * MathF.Exp(x / 5))));
        float[] Fit(float rate)
        {
            float[] parameters = model.Initialise(1);
            trainer.Train(parameters, new TrainingSettings(Epochs: 10, BatchSize: 32, LearningRate: rate), 1, CancellationToken.None);
            return parameters;
        }

        Assert.Contains("set lr to about 0.1 divided by the mean count", PoissonLoss.Warning(task, 0.05f)?.Text, StringComparison.Ordinal);
        Assert.Throws<TrainingDivergedException>(() => Fit(0.05f));
        Assert.Null(PoissonLoss.Warning(task, 0.1f / 500));
        Assert.Equal([0.2f, MathF.Log(500)], Fit(0.1f / 500), (float a, float b) => Math.Abs(a - b) < 0.01);
    }

    private static TableSchema Parse(string json) => TableSchema.Parse(Encoding.UTF8.GetBytes(json));

    private static List<string> Warnings(TableTask task, string path) => Prepare(task, path, new float[PreparationLayer.LengthFor(1)]);

    private static List<string> Prepare(TableTask task, string path, float[] layer)
    {
        var preparation = new TablePreparation(task);
        var rows = SchemaExamples.Read(path, task, null, new TableOptions()).Examples;
        Assert.Empty(preparation.Apply(preparation.Measure(rows, default), 1, layer, out var unresolved));
        return unresolved.ConvertAll(warning => warning.Text);
    }

    private string Table(Func<int, FormattableString> cell) =>
        Folder.Write(
            "table.csv",
            "x,y\n" + string.Concat(Enumerable.Range(0, 90).Select(i => $"{FormattableString.Invariant(cell(i))},{i}.5\n"))
        );
}
