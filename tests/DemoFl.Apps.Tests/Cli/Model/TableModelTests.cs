using DemoFl.Cli.Tests.Errors;

namespace DemoFl.Cli.Tests.Model;

/// <summary>Using models that store their input schema.</summary>
public sealed class TableModelTests : FolderTests
{
    private const string Schema = """
        {"fields": [{"name": "id", "type": "string"}, {"name": "dose", "type": "number"}, {"name": "ward", "type": "string", "categories": ["=A1", "B"]},
        {"name": "sick", "type": "string", "categories": ["no", "yes, much"]}], "primaryKey": "id", "target": "sick"}
        """;

    [Fact]
    public void Open_ModelThatDoesNotKnowItsColumns_SaysSo()
    {
        var error = Assert.Throws<InvalidDataException>(() => TableModel.Open(Bad.Checkpoint(Folder)));
        ErrorTable.AssertSays(
            "{file} does not say which columns it was trained on: it is not a tabular model, or was saved without them. "
                + "`demofl model predict --by-position` matches its columns by position.",
            2,
            error.Message
        );
    }

    /// <summary>Rows keep their order and identifiers and need no target. Cells are escaped against formula injection.</summary>
    [Fact]
    public async Task Predict_NewRowsKeptInAnotherWay_AnswersEachWithItsProbabilities()
    {
        string table = Folder.Write("new.csv", "Ward;note;DOSE;id\nb;x;2,5;=cmd()\n=a1;y;;p2\n;z;-1;p3\n");
        string path = Save(TaskOf(Schema));
        var facts = await ModelCommand.Create().FactsAsync("predict", path, "--data", $"csv:{table}", "--all", "--out", Folder["p.csv"]);
        Assert.Equal((3, true), (facts.Number("count"), facts["correct"] is null));

        // The second class's logit is the dose, plus 1 in ward B. A missing dose is imputed as 0.5; a missing ward is all zeros.
        string[] lines = await File.ReadAllLinesAsync(Folder["p.csv"]);
        Assert.Equal("index,label,predicted,row,id,class,probability no,\"probability yes, much\"", lines[0]);
        Assert.Equal(
            [
                "0,,1,2,'=cmd(),\"yes, much\",0.02931223,0.97068775",
                "1,,1,3,p2,\"yes, much\",0.37754068,0.62245935",
                "2,,0,4,p3,no,0.7310586,0.26894143",
            ],
            lines[1..]
        );
    }

    /// <summary>A data frame's row without values is a line of separators. Skipping it would shift all later predictions.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(1200)]
    public async Task Predict_RowsWithoutAnyValue_AnswersThemInTheirPlaces(int before)
    {
        string rows = string.Concat(Enumerable.Repeat("p,1,B\n", before));
        string table = Folder.Write("new.csv", $",,\nid,dose,ward\n,,\n{rows},,\n\np,1,B\n,,\n\n");
        await ModelCommand.Create().FactsAsync("predict", Save(TaskOf(Schema)), "--data", table, "--all", "--out", Folder["p.csv"]);

        var cells = (await File.ReadAllLinesAsync(Folder["p.csv"])).Skip(1).Select(line => line.Split(',')).ToArray();
        Assert.Equal(before + 4, cells.Length);
        Assert.Equal(
            [("0", "3", "0.62245935"), ($"{before + 1}", $"{before + 4}", "0.62245935"), ($"{before + 3}", $"{before + 7}", "0.62245935")],
            cells.Where(row => row[4] == "").Select(row => (row[0], row[3], row[^1]))
        );
    }

    /// <summary>
    /// The model uses the names and scaling of its training table, regardless of the new table's column order or other rows.
    /// </summary>
    [Fact]
    public void Answer_ModelTrainedWithoutASchema_GoesByNamesAndByTheScaleOfItsOwnTable()
    {
        var task = TableTask.Of(
            Datasets.Load($"csv:{Folder.Write("job.csv", "dose,age,sick\n1,40,no\n2,50,yes\n3,60,no\n4,70,yes\n9,20,no\n")}").Train
        )!;
        var model = task.Build("softmax");
        Save(task, model, [0.5f, -1, 2, 0.25f, 0, 0.125f]);

        float alone = Answers("dose,age\n2,50\n")[0];
        Assert.InRange(alone, 0.01f, 0.99f);
        Assert.Equal(alone, Answers("age,note,dose\n9000,x,-7000\n50,y,2\n")[1]);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(-2)]
    public void Answer_NumberOutOfBounds_IsANumber(int dose)
    {
        Save(
            TaskOf(
                Schema.Replace(
                    "\"type\": \"number\"",
                    "\"type\": \"number\", \"constraints\": {\"minimum\": 0, \"maximum\": 2}",
                    StringComparison.Ordinal
                )
            )
        );
        Assert.Equal(1 / (1 + Math.Exp(-dose - 1)), Answers($"id,dose,ward\np1,{dose},B\n")[0], 1e-6);
    }

    /// <summary>The model predicts the dose, and every target is 3 higher.</summary>
    [Fact]
    public async Task Evaluate_ModelOfANumber_SaysItsErrors()
    {
        var task = TaskOf("""{"fields": [{"name": "dose", "type": "number"}, {"name": "days", "type": "number"}], "target": "days"}""");
        var model = task.Build(Models.Prepared("linear"));
        float[] parameters = model.Initialise(1);
        parameters[model.FixedLength] = 1;
        Save(task, model, parameters);
        string table = Folder.Write("days.csv", $"dose,days\n{string.Concat(Enumerable.Range(0, 20).Select(i => $"{i},{i + 3}\n"))}");
        var facts = await ModelCommand
            .Create()
            .FactsAsync("evaluate", Folder["m.safetensors"], "--data", $"csv:{table}", "--split", "train");
        Assert.Equal((3, 3, 16), (facts.Number("rmse"), facts.Number("mae"), facts.Number("count")));
    }

    private static TableTask TaskOf(string schema) => new(DemoFl.Tables.TableSchema.Parse(System.Text.Encoding.UTF8.GetBytes(schema)));

    /// <summary>The probability of the last class, row by row.</summary>
    private float[] Answers(string table)
    {
        var model = TableModel.Open(Folder["m.safetensors"]);
        using var rows = model.OpenRows($"csv:{Folder.Write("new.csv", table)}");
        return [.. model.Answer(rows).Select(a => a.Outputs.Span[^1])];
    }

    private string Save(TableTask task)
    {
        var model = task.Build(Models.Prepared("linear"));
        float[] parameters = model.Initialise(1);
        int width = task.Inputs.All.Length;
        parameters[2 * width] = 0.5f;
        parameters[model.FixedLength + width] = 1;
        parameters[model.FixedLength + width + 2] = 1;
        return Save(task, model, parameters);
    }

    private string Save(TableTask task, DemoFl.Learning.Model model, float[] parameters)
    {
        Safetensors.Write(
            Folder["m.safetensors"],
            model.Layout,
            parameters,
            new Dictionary<string, string> { ["model"] = model.Name, [TableTask.Fact] = task.Text }
        );
        return Folder["m.safetensors"];
    }
}
