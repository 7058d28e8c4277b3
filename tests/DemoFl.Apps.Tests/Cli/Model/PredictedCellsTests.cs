namespace DemoFl.Cli.Tests.Model;

/// <summary><c>model predict</c> reads a cell or warns of it. The model's prediction is the dose.</summary>
public sealed class PredictedCellsTests : FolderTests
{
    [Theory]
    [InlineData("１２;1", 12.0, null)]
    [InlineData("1.304;0,5", 1304.0, null)]
    [InlineData(";\n5;1", null, "Line 2 has no value that the model uses.")]
    public async Task Predict_UnusualCell_IsReadOrWarnedOf(string rows, double? dose, string? warning)
    {
        string table = Folder.Write("t.csv", $"dose;outcome\n{rows}\n");
        var (output, _) = await ModelCommand
            .Create()
            .RunAsync(["predict", DoseModel.Regressor(Folder), "--data", table, "--index", "0", "--json"]);
        var facts = JsonNode.Parse(output)!;
        if (dose is { } expected)
        {
            Assert.Equal((float)expected, (float)facts["predicted"]!);
        }

        Assert.Equal(warning, ((string?)facts["warnings"]!.AsArray().SingleOrDefault())?[..(warning?.Length ?? 0)]);
    }

    [Fact]
    public async Task Predict_APointThatMaySeparateThousands_IsRefused()
    {
        string table = Folder.Write("t.csv", "dose;outcome\n1.304;1\n");
        string[] arguments = ["predict", DoseModel.Regressor(Folder), "--data", table, "--index", "0"];

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => ModelCommand.Create().RunAsync(arguments));

        Assert.Contains("whether the points in 'dose' separate decimals or thousands", refusal.Message, StringComparison.Ordinal);
    }
}
