using System.Text;
using DemoFl.Tables;

namespace DemoFl.Learning.Tests.Measures;

/// <summary>The final evaluation of a model whose first output is its input, over two owners with rows and one without.</summary>
public sealed class FederatedMetricsTests
{
    /// <summary>Every prediction is too low by a quarter of the step.</summary>
    [Theory]
    [InlineData(0, 1.0 / (1 << 20))]
    [InlineData(100_000, 1)]
    public void Regression_SmallOrLargeTargets_HasThePooledErrors(float offset, float step)
    {
        var bars = Evaluate("number", [OwnerOf(0, 1), OwnerOf(2, 3), OwnerOf()]);
        Assert.Equal(0.25, bars["root mean squared error"] / step, 1e-9);
        Assert.Equal(0.25, bars["mean absolute error"] / step, 1e-9);
        Assert.Equal(1 - (0.0625 / 1.25), bars["R2"], 1e-9);

        Dataset OwnerOf(params int[] rows) =>
            new(new InputShape(1, 1, 1), [.. rows.Select(i => offset + (i * step))], [.. rows.Select(i => offset + ((i + 0.25f) * step))]);
    }

    /// <summary>All risks are below 0.001. The first owner's AUC is 1/2 over three rows, and the second's is 1 over two.</summary>
    [Fact]
    public void Classification_RareEvents_HasEachOwnersExactAuc()
    {
        var input = new InputShape(1, 1, 1);
        var bars = Evaluate("boolean", [new(input, 2, [9, 10, 11], [0, 1, 0]), new(input, 2, [9, 10], [1, 0]), new(input, 2, [], [])]);
        double[] logits = [9, 10, 11, 9, 10];
        Assert.Equal(0.7, bars["AUC, mean over owners"], 1e-7);
        Assert.Equal(logits.Average(x => Math.Log(1 + Math.Exp(-x))) + (19 / 5.0), bars["log loss"], 1e-7);
        Assert.Equal(logits.Average(x => 1 / (1 + Math.Exp(x))), bars["share of yes, predicted"], 1e-7);
        Assert.Equal((0.6, 0.4), (bars["accuracy"], bars["share of yes, observed"]));
    }

    private static Dictionary<string, double> Evaluate(string type, Dataset[] owners)
    {
        string schema = $$"""{"fields": [{"name": "x", "type": "number"}, {"name": "y", "type": "{{type}}"}], "target": "y"}""";
        var task = new TableTask(TableSchema.Parse(Encoding.UTF8.GetBytes(schema)));
        var model = task.Build(Learning.Models.Prepared("linear"));
        var metrics = new FederatedMetrics(task.Objective);
        float[] parameters = model.Initialise(1);
        parameters[model.FixedLength] = 1;
        long[] sum = owners
            .Select(rows => metrics.Measure(model, parameters, rows, CancellationToken.None))
            .Aggregate((total, answer) => [.. total.Zip(answer, (a, b) => a + b)]);
        return metrics.Show(sum, new TargetScale(0, 1), task.Target.Levels)!.Bars.ToDictionary(bar => bar.Label, bar => bar.Value);
    }
}
