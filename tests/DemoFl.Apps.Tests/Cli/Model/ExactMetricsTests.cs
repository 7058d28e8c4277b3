namespace DemoFl.Cli.Tests.Model;

/// <summary><c>model evaluate</c> gives the metrics of the predictions, at any scale.</summary>
public sealed class ExactMetricsTests : FolderTests
{
    /// <summary>Every probability is near 0.0001. Of the six pairs, the ill patient ranks higher in four and ties in one.</summary>
    [Fact]
    public async Task Evaluate_CloseScores_CountsEveryPair()
    {
        var facts = await EvaluateAsync(DoseModel.Classifier(Folder), "9.001,ill\n9.002,well\n9.003,ill\n9.003,well\n9.004,well\n");
        Assert.Equal(4.5 / 6, (double)facts["auc"]!);
    }

    [Theory]
    [InlineData(1e-9, 0)]
    [InlineData(1, 1 << 20)]
    [InlineData(1e12, 0)]
    public async Task Evaluate_Regression_HoldsAtAnyScaleAndOffset(double unit, double offset)
    {
        var rows = Enumerable
            .Range(0, 4)
            .Select(i => FormattableString.Invariant($"{offset + (i * unit)},{offset + ((i + 0.3) * unit)}\n"));
        var facts = await EvaluateAsync(DoseModel.Regressor(Folder), string.Concat(rows));
        Assert.Equal(0.3, (double)facts["rmse"]! / unit, 1e-6);
        Assert.Equal(0.3, (double)facts["mae"]! / unit, 1e-6);
        Assert.Equal(1 - (0.09 / 1.25), (double)facts["r2"]!, 1e-6);
    }

    [Fact]
    public async Task Evaluate_ClassWeights_GivesThePlainAndTheWeightedLoss()
    {
        var facts = await EvaluateAsync(DoseModel.BoundedAndWeighted(Folder), "1,well\n1,ill\n");
        double well = Math.Log(1 + Math.Exp(-1));
        Assert.Equal(well + 0.5, (double)facts["loss"]!, 1e-6);
        Assert.Equal(well + 0.75, (double)facts["weightedLoss"]!, 1e-6);
    }

    /// <summary>There are more distinct values than a list of violations keeps.</summary>
    [Fact]
    public async Task Evaluate_NumbersBeyondABound_UsesAndCountsThem()
    {
        string rows = string.Concat(Enumerable.Range(2, 1_500).Select(digits => $"12.{digits:0000},well\n"));
        var facts = await EvaluateAsync(DoseModel.BoundedAndWeighted(Folder), rows);
        Assert.InRange((double)facts["loss"]!, 0, 1e-4);
        Assert.Equal(
            "'dose' does not fit the schema in 1500 rows: line 2 has '12.0002', above its maximum of 2. "
                + "Such numbers are used as they are; blank those that stand for a missing value.",
            (string)Assert.Single(facts["warnings"]!.AsArray())!
        );
    }

    private async Task<JsonObject> EvaluateAsync(string model, string rows)
    {
        string table = Folder.Write("t.csv", $"dose,outcome\n{rows}");
        return JsonNode.Parse((await ModelCommand.Create().RunAsync(["evaluate", model, "--data", table, "--json"])).Output)!.AsObject();
    }
}
