namespace DemoFl.Cli.Tests.Model;

/// <summary><c>model evaluate</c> and <c>predict</c> use every row of a table, or say how many they leave out.</summary>
public sealed class EvaluationRowsTests : FolderTests
{
    [Theory]
    [InlineData("", "--json", 200)]
    [InlineData("csv:", "--json --all", 200)]
    [InlineData("csv:", "--json", 40)]
    [InlineData("", "--json --split test", 40)]
    [InlineData("", "--json --split train", 160)]
    public async Task Evaluate_Table_UsesEveryRowOrWarns(string prefix, string options, int count)
    {
        var (output, error) = await RunAsync("evaluate", DoseModel.Classifier(Folder), prefix + Table(), options.Split(' '));
        Assert.Equal(count, (int)JsonNode.Parse(output)!["count"]!);
        string severity = options.Contains("--split", StringComparison.Ordinal) ? "Note" : "Warning";
        Assert.Matches(count == 200 ? "^$" : $"^{severity}: using {count} of 200 rows", error);
    }

    [Fact]
    public async Task Evaluate_RowsWithoutTarget_CountsThemAndNamesTheClasses()
    {
        var (output, error) = await RunAsync("evaluate", DoseModel.Classifier(Folder), Table("1,\n2,\n"));
        Assert.Equal("Warning: 2 of 202 rows have no value of 'outcome' and are left out. [rows-without-target]\n", error);
        Assert.Matches(@"\nwell +100 +100.0% +66.7%\nill +100 +50.0% +100.0%", output);
    }

    [Fact]
    public async Task Evaluate_Trees_ReportsAnIgnoredSplitAndRowsWithoutTarget()
    {
        string table = Folder.Write("new.csv", "id,<dose>,ward,sick\np,80,B,yes\nq,2,,no\nr,3,B,\n");
        var (output, error) = await RunAsync("evaluate", Grove.Write(Folder), table, "--split", "test", "--json");
        Assert.Equal(["no", "yes"], JsonNode.Parse(output)!["classes"]!.AsArray().Select(c => (string)c!["name"]!));
        Assert.All(["--split does not apply", "1 of 3 rows"], text => Assert.Contains(text, error, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Predict_OneSplit_SaysHowManyRows()
    {
        var (_, error) = await RunAsync(
            "predict",
            DoseModel.Classifier(Folder),
            Table(),
            "--split",
            "test",
            "--all",
            "--out",
            Folder["p.csv"]
        );
        Assert.Contains("40 of 200 rows", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Predict_TinyTarget_KeepsSignificantDigits()
    {
        string table = Folder.Write("t.csv", "dose,outcome\n0.000000125,0.00000025\n");
        await RunAsync("predict", DoseModel.Regressor(Folder), table, "--all", "--out", Folder["p.csv"]);
        Assert.Equal("0,2.5E-07,1.25E-07,2", (await File.ReadAllLinesAsync(Folder["p.csv"]))[1]);
    }

    private static Task<(string Output, string Error)> RunAsync(string verb, string model, string data, params string[] options) =>
        ModelCommand.Create().RunAsync([verb, model, "--data", data, .. options]);

    private string Table(string more = "") =>
        Folder.Write("t.csv", $"dose,outcome\n{string.Concat(Enumerable.Repeat("1,well\n2,well\n-1,ill\n3,ill\n", 50))}{more}");
}
