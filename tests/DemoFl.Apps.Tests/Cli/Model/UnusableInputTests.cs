using System.Text;
using System.Text.Json;
using DemoFl.Cli.Tests.Errors;
using DemoFl.Tables;
using DemoFl.Trees;

namespace DemoFl.Cli.Tests.Model;

/// <summary>A model refuses a table that it would read otherwise than it is meant, and each remedy gives the right prediction.</summary>
public sealed class UnusableInputTests : FolderTests
{
    private const string Unusable =
        "{file} has cells that the model cannot use: {cells}. Correct them, or blank those that stand for a missing value. Or list them "
        + "under \"codes\" or \"missing\" in a mapping, and append ,mapping=FILE to the table's path.";

    private const string OtherUnit =
        "{file} seems to have a column in another unit than the model: {cell}, like most rows. Convert it, or give it a \"factor\" in a "
        + "mapping and append ,mapping=FILE to the table's path.";

    private const string Schema = """
        {"fields": [{"name": "dose", "type": "number", "constraints": {"minimum": 0, "maximum": 20}},
                    {"name": "ward", "type": "string", "categories": ["A", "B"]},
                    {"name": "job", "type": "string", "categories": ["clerk", "other"], "rareAs": "other"},
                    {"name": "sick", "type": "string", "categories": ["no", "yes"]}], "target": "sick"}
        """;

    [Theory]
    [InlineData("1,East,clerk", "1,B,clerk", """{"ward": {"codes": {"East": "B"}}}""")]
    [InlineData("high,A,clerk", ",A,clerk", """{"dose": {"missing": ["high"]}}""")]
    [InlineData("-999,A,clerk", ",A,clerk", """{"dose": {"missing": ["-999"]}}""")]
    [InlineData("9998,A,clerk", ",A,clerk", """{"dose": {"missing": ["9998"]}}""")]
    [InlineData("-88,A,clerk", ",A,clerk", """{"dose": {"missing": ["-88"]}}""")]
    [InlineData("1,A,C", "1,A,clerk", """{"job": {"codes": {"C": "clerk"}}}""")]
    public async Task Predict_UnusableCell_IsRefusedUntilAMappingExplainsIt(string row, string meant, string fields)
    {
        string[] expected = await PredictAsync(Network(), Table(meant));
        File.Delete(Folder["p.csv"]);

        await SaysAsync(Unusable, () => PredictAsync(Network(), Table(row)));
        await SaysAsync(Unusable, () => RunAsync("predict", Network(), Table(row), "--index", "0"));
        Assert.False(File.Exists(Folder["p.csv"]));

        string mapping = Folder.Write("mapping.json", $$"""{"fields": {{fields}} }""");
        Assert.Equal(expected, await PredictAsync(Network(), $"{Table(row)},mapping={mapping}"));
    }

    [Fact]
    public async Task Predict_ColumnInAnotherUnit_IsRefusedUntilAMappingConvertsIt()
    {
        string[] expected = await PredictAsync(Network(), Table("2,A,clerk"));
        string mapping = Folder.Write("mapping.json", """{"fields": {"dose": {"factor": 0.001}}}""");

        await SaysAsync(OtherUnit, () => PredictAsync(Network(), Table("2000,A,clerk")));
        Assert.Equal(expected, await PredictAsync(Network(), $"{Table("2000,A,clerk")},mapping={mapping}"));
    }

    [Fact]
    public async Task Predict_ColumnInASmallerUnit_IsRefusedButALowValueIsNot()
    {
        string model = Network(Schema.Replace("\"minimum\": 0", "\"minimum\": 2", StringComparison.Ordinal));

        await SaysAsync(OtherUnit, () => PredictAsync(model, Table("0.003,A,clerk")));
        Assert.NotEmpty(await PredictAsync(model, Table("1.5,A,clerk")));
    }

    [Fact]
    public async Task Predict_OnePatientWithARareCategory_TakesRareAs() =>
        Assert.Equal(await PredictAsync(Network(), Table("1,A,other", 1)), await PredictAsync(Network(), Table("1,A,mayor", 1)));

    [Fact]
    public async Task Predict_RareCategoryInALargeTable_TakesRareAs()
    {
        string[] expected = await PredictAsync(Network(), WithJob("other"));

        Assert.Equal(expected, await PredictAsync(Network(), WithJob("mayor")));

        string WithJob(string job) =>
            Folder.Write("large.csv", File.ReadAllText(Table($"1,A,{job}")) + string.Concat(Enumerable.Repeat("2,B,clerk\n", 500)));
    }

    [Fact]
    public void Answer_CallerThatTakesOnlyTheFirstRow_GetsNoWrongPrediction()
    {
        ITableModel trees = TreesFile.Read(Grove.Write(Folder));
        using var rows = trees.OpenRows(Folder.Write("t.csv", "id,<dose>,ward\np,2,nowhere\nq,2,B\nr,3,nowhere\n"));

        var refusal = Assert.Throws<InvalidDataException>(() => trees.Answer(rows).First());

        Assert.Contains("'nowhere' in 2 rows", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task UnknownClassOfTheTarget_RefusesOnlyAnEvaluation()
    {
        string table = Folder.Write("t.csv", "dose,ward,job,sick\n1,A,clerk,no\n2,B,clerk,perhaps\n");

        Assert.Equal(3, (await PredictAsync(Network(), table)).Length);
        await SaysAsync(Unusable, () => RunAsync("evaluate", Network(), table));
    }

    [Fact]
    public async Task TreesAndFormulas_UnknownCategory_AreRefused()
    {
        string formula = Folder.Write(
            "result-model.json",
            $$"""
            {"formulaModel": 1, "family": "gaussian", "formula": "dose ~ is.na(ward)", "variables": [{"name": "is.na(ward)"}],
             "coefficients": [{"term": "Intercept", "value": 1}, {"term": "is.na(ward)", "value": 1}], "outcome": {"name": "dose"},
             "schema": {{JsonSerializer.Serialize(Schema)}} }
            """
        );
        string table = Folder.Write("t.csv", "id,<dose>,ward,sick\np,80,B,yes\nq,2,nowhere,no\n");

        await SaysAsync(Unusable, () => PredictAsync(Grove.Write(Folder), table));
        await SaysAsync(Unusable, () => RunAsync("evaluate", Grove.Write(Folder), table));
        await SaysAsync(Unusable, () => PredictAsync(formula, table));
    }

    [Fact]
    public async Task Predict_StatedArchitecture_StillMatchesColumnsByName()
    {
        string[] expected = await PredictAsync(Network(), Table("3,B,clerk", 1));
        string reordered = Folder.Write("reordered.csv", "job,ward,dose\nclerk,B,3\n");

        Assert.Equal(expected, await PredictAsync(Network(), reordered, "--model", "linear"));
    }

    /// <summary>The model's class is 1 for a positive dose.</summary>
    [Fact]
    public async Task ModelWithoutNames_NeedsTheOrderTheScalingAndTheClassesStated()
    {
        var model = Models.Parse("softmax", new InputShape(1, 1, 1), 3);
        string path = Folder["bare.safetensors"];
        Safetensors.Write(path, model.Layout, [-1, 1, 0, 0, 0, -9], new Dictionary<string, string> { ["model"] = "softmax" });
        string table = Folder.Write("t.csv", "dose,stage\n1,b\n2,b\n9,c\n");

        await SaysAsync(
            "The model does not store its columns' names, so they cannot be matched with the table's: {columns}. Use the run's own model "
                + "file, or put the columns into the order of training and add --by-position.",
            () => PredictAsync(path, table)
        );
        await SaysAsync(
            "The model does not store the scaling of its columns. Scale them as in training and append ,scale=none to the table's path. "
                + "If this is the table of the training, append ,scale=standard.",
            () => PredictAsync(path, table, "--by-position")
        );
        await SaysAsync(
            "The table has {n} of the model's {n} classes, and the model does not store their names, so they cannot be numbered. Append "
                + ",classes=NAME/NAME/... with all of them to the table's path.",
            () => RunAsync("evaluate", path, $"{table},scale=none", "--by-position")
        );

        string stated = $"{table},scale=none,classes=a/b/c";
        var facts = await ModelCommand.Create().FactsAsync("evaluate", path, "--data", stated, "--by-position");
        Assert.Equal(2 / 3.0, (double)facts["accuracy"]!, 1e-9);
    }

    private static async Task SaysAsync(string row, Func<Task> command) =>
        ErrorTable.AssertSays(row, ExitCode.Usage, (await Assert.ThrowsAsync<CliException>(command)).Message);

    private static Task<(string Output, string Error)> RunAsync(string verb, string model, string data, params string[] options) =>
        ModelCommand.Create().RunAsync([verb, model, "--data", data, .. options]);

    private async Task<string[]> PredictAsync(string model, string data, params string[] options)
    {
        await RunAsync("predict", model, data, ["--all", "--out", Folder["p.csv"], .. options]);
        return await File.ReadAllLinesAsync(Folder["p.csv"]);
    }

    private string Table(string row, int count = 12) =>
        Folder.Write("t.csv", $"dose,ward,job\n{string.Concat(Enumerable.Repeat($"{row}\n", count))}");

    /// <summary>Every input has a weight of its own.</summary>
    private string Network(string schema = Schema)
    {
        var task = new TableTask(TableSchema.Parse(Encoding.UTF8.GetBytes(schema)));
        var model = task.Build(Models.Prepared("linear"));
        float[] parameters = model.Initialise(1);
        for (int input = 0; input < task.Inputs.All.Length; input++)
        {
            parameters[model.FixedLength + input] = 0.1f * (input + 1);
        }

        var metadata = new Dictionary<string, string> { ["model"] = model.Name, [TableTask.Fact] = task.Text };
        Safetensors.Write(Folder["m.safetensors"], model.Layout, parameters, metadata);
        return Folder["m.safetensors"];
    }
}
