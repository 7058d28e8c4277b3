using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl model predict</c>: the class that a checkpoint gives to examples.</summary>
internal static class ModelPredict
{
    public static Command Create()
    {
        var use = new ModelUse();
        var index = new Option<int?>("--index") { Description = "Zero-based index of the example: a row of the table, or of the split chosen with --split." };
        var all = new Option<bool>("--all") { Description = "Predict all examples and write them to --out." };
        var target = new PathOption<string?>("--out")
        {
            Description = "CSV file for index, label and prediction; for a table, also line, identifier, class and probabilities. Replaced if it exists.",
            HelpName = "FILE",
        };
        var json = Facts.JsonOption();
        var command = new Command("predict", """
            Predict one example or all examples of a dataset.

            A table's rows are used in file order and need no label. For other datasets, or with --split, the examples of one split are used.
            A fitted formula, RUN/result-model.json, gives the prediction, the linear predictor and that predictor's standard error.

            Examples:
              demofl model predict round-000010.safetensors --data mnist:data/mnist --index 7
              demofl model predict round-000010.safetensors --data patients.csv --all --out predictions.csv
              demofl model predict runs/adjusted/result-model.json --data patients.csv --all --out risks.csv
            """);
        use.AddTo(command);
        foreach (var option in (Option[])[index, all, target, json]) command.Add(option);
        command.SetRefusingAction((parsed, ct) =>
        {
            var formula = use.Formula(parsed, json);
            switch (parsed.GetValue(index), parsed.GetValue(all), parsed.GetValue(target))
            {
                case ({ } example, false, null) when formula is not null:
                    formula.WriteOne(example, ct);
                    break;
                case (null, true, { } path) when formula is not null:
                    formula.WriteAll(path, ct);
                    break;
                case ({ } example, false, null):
                    if (!TablePredictions.TryWriteOne(parsed, json, use, example, ct)) One(parsed, json, use, example, ct);
                    break;
                case (null, true, { } path):
                    if (!TablePredictions.TryWriteAll(parsed, json, use, path, ct)) All(parsed, json, use, path, ct);
                    break;
                default:
                    throw new CliException("Give either --index I for one example, or --all --out FILE.csv for all.");
            }
        });
        return command;
    }

    private static void One(ParseResult parsed, Option<bool> json, ModelUse use, int index, CancellationToken ct)
    {
        var (checkpoint, model, questions) = use.ReadQuestions(parsed);
        var data = questions.Examples;
        if (index < 0 || index >= data.Count) throw new CliException($"--index is {index}, the examples are 0 to {data.Count - 1}.");
        var predicted = Evaluator.Predict(model, checkpoint.Values, data.Subset([index]), ct)[0];
        var label = questions.LabelOf(index);
        var facts = new JsonObject { ["index"] = index, ["label"] = label, ["predicted"] = predicted };
        if (questions.Rows is { } rows) (facts["row"], facts["class"]) = (rows.Lines[index], questions.NameOf(predicted));
        Facts.Write(parsed, json, facts, output => output.WriteLine(
            $"example {index} of {questions.Of}{(questions.Rows is null ? "" : $" (line {questions.Rows.Lines[index]})")}: "
            + $"predicted {questions.NameOf(predicted)}{(label is { } known ? $", label {questions.NameOf(known)}" : "")}"));
    }

    private static void All(ParseResult parsed, Option<bool> json, ModelUse use, string path, CancellationToken ct)
    {
        var (checkpoint, model, questions) = use.ReadQuestions(parsed);
        var predictions = Evaluator.Predict(model, checkpoint.Values, questions.Examples, ct, ModelUse.Threads);
        var labelled = Enumerable.Range(0, predictions.Length).Count(i => questions.LabelOf(i) is not null);
        var correct = predictions.Index().Count(entry => entry.Item == questions.LabelOf(entry.Index));
        WholeFile.Write(path, stream =>
        {
            using var file = new StreamWriter(stream, leaveOpen: true) { NewLine = "\n" };
            file.WriteLine(questions.Rows is null ? "index,label,predicted" : "index,label,predicted,row,class");
            for (var i = 0; i < predictions.Length; i++)
            {
                file.Write($"{i},{questions.LabelOf(i)},{predictions[i]}");
                file.WriteLine(questions.Rows is null ? "" : $",{questions.Rows.Lines[i]},{FormulaGuard.Cell(questions.NameOf(predictions[i]))}");
            }
        });

        var facts = new JsonObject { ["file"] = path, ["count"] = predictions.Length, ["correct"] = labelled > 0 ? correct : null };
        Facts.Write(parsed, json, facts, output => output.WriteLine(
            $"{path}: {predictions.Length} predictions for {questions.Of}, in their order{(labelled > 0 ? $"; {correct} of {labelled} labelled examples are correct" : "")}."));
    }
}
