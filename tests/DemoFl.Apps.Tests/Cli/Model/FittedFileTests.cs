using System.Text.Json;
using DemoFl.Jobs;
using DemoFl.Trees;

namespace DemoFl.Cli.Tests.Model;

/// <summary>The files that <c>model predict</c> applies to a table, and that a validation runs at a site.</summary>
public sealed class FittedFileTests : FolderTests
{
    [Fact]
    public async Task Predict_FittedFormula_WritesEveryRowAndWarnsOfGaps()
    {
        string schema = """{"fields": [{"name": "id", "type": "string"}, {"name": "dose", "type": "number"}], "primaryKey": "id"}""";
        string model = Folder.Write(
            "result-model.json",
            $$"""
            {"formulaModel": 1, "family": "binomial", "formula": "dose > 1 ~ dose", "variables": [{"name": "dose"}],
             "coefficients": [{"term": "Intercept", "value": -1}, {"term": "dose", "value": 0.5}], "covariance": [[1, 0], [0, 2]],
             "outcome": {"name": "dose > 1"}, "schema": {{JsonSerializer.Serialize(schema)}} }
            """
        );
        string[] predict = ["predict", model, "--data", Folder.Write("t.csv", "id,dose\n=a,2\nb,\n"), "--json"];

        var (all, _) = await ModelCommand.Create().RunAsync([.. predict, "--all", "--out", Folder["out.csv"]]);
        var (one, _) = await ModelCommand.Create().RunAsync([.. predict, "--index", "0"]);

        Assert.Equal(
            ["index,predicted,linear predictor,std. error,row,id", "0,0.5,0,3,2,'=a", "1,,,,3,b"],
            File.ReadAllLines(Folder["out.csv"])
        );
        Assert.Contains("1 row has no prediction", all, StringComparison.Ordinal);
        Assert.Contains("\"predicted\":0.5,\"linearPredictor\":0,\"error\":3", one, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Predict_CoxModel_NamesTheReferenceOfItsHazards()
    {
        string schema = """{"fields": [{"name": "dose", "type": "number"}]}""";
        string model = Folder.Write(
            "result-model.json",
            $$"""
            {"formulaModel": 1, "family": "cox", "formula": "Surv(dose, dose > 1) ~ dose", "variables": [{"name": "dose"}],
             "coefficients": [{"term": "dose", "value": 0.5}],
             "outcome": {"name": "dose > 1"}, "schema": {{JsonSerializer.Serialize(schema)}} }
            """
        );

        var (output, _) = await ModelCommand
            .Create()
            .RunAsync(["predict", model, "--data", Folder.Write("t.csv", "dose\n2\n"), "--index", "0"]);

        Assert.Contains("not a risk, but the hazard relative to a row of zeros", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Predict_RowsOutsideTheModelsFilter_Warns(bool isFormula)
    {
        string schema = """{"fields": [{"name": "dose", "type": "number"}, {"name": "age", "type": "number"}]}""";
        string formula = $$"""
            {"formulaModel": 1, "family": "cox", "formula": "Surv(dose, dose > 1) ~ dose", "variables": [{"name": "dose"}],
             "coefficients": [{"term": "dose", "value": 0.5}], "where": "age >= 18",
             "outcome": {"name": "dose > 1"}, "schema": {{JsonSerializer.Serialize(schema)}} }
            """;
        string model = isFormula ? Folder.Write("result-model.json", formula) : DoseModel.Filtered(Folder, "dose > 2");
        string[] predict = ["predict", model, "--data", Folder.Write("t.csv", "dose,age\n1,7\n3,40\n2,9\n")];

        var (_, all) = await ModelCommand.Create().RunAsync([.. predict, "--all", "--out", Folder["out.csv"]]);
        var (_, inside) = await ModelCommand.Create().RunAsync([.. predict, "--index", "1"]);

        Assert.Contains("2 rows, first line 2, fail the model's filter", all, StringComparison.Ordinal);
        Assert.Empty(inside);

        Folder.Write("t.csv", "dose\n3\n");
        var (withoutAge, _) = await ModelCommand.Create().RunAsync([.. predict, "--index", "0"]);

        Assert.Equal(isFormula, withoutAge.Contains("not checked, as the table has no column 'age'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Run_TreesOrANetwork_GivesTheLogOddsOfItsPredictions(bool isTrees)
    {
        string path = isTrees ? Grove.Write(Folder) : DoseModel.Classifier(Folder);
        ITableModel model = isTrees ? TreesFile.Read(path) : TableModel.Open(path);
        string table = isTrees ? Grove.Table(Folder) : Folder.Write("t.csv", "dose,outcome\n-2,ill\n0.5,well\n");
        using var rows = model.OpenRows(table);
        using var again = model.OpenRows(table);
        var values = new List<double[]>();
        while (rows.Read())
        {
            values.Add([.. model.Task.Schema.Fields.Select((_, field) => rows[field])]);
        }

        var file = FittedFile.Read(path);

        Assert.Equal(
            model.Answer(again).Select(answer => Math.Log(answer.Outputs.Span[1] / answer.Outputs.Span[0])),
            FittedFile.Run(file, values, default),
            (a, b) => Math.Abs(a - b) < 1e-5
        );
        Assert.Throws<NoAnswerException>(() =>
            FittedFile.Run(file with { Trained = file.Trained! with { Family = "gaussian" } }, values, default)
        );
    }
}
