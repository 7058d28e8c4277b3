using System.CommandLine;
using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands;

/// <summary>Writes the predictions of a model with a schema, in row order, with row identifiers and class probabilities.</summary>
internal static class TablePredictions
{
    /// <summary>Prints the prediction for one row. Returns false if the model has no schema or the data is not a table.</summary>
    public static bool TryWriteOne(ParseResult parsed, Option<bool> json, ModelUse use, int index, CancellationToken cancellation)
    {
        if (use.ReadTable(parsed) is not var (model, rows, of))
        {
            return false;
        }

        rows.KeepsBlankRows = true;
        rows.Population = model.Task.Filter?.Condition;
        using (rows)
        {
            int count = 0;
            foreach (var answer in model.Answer(rows, cancellation))
            {
                if (count++ == index)
                {
                    UnusableCells.RequireNoneInInputs(rows);
                    WriteOne(parsed, json, rows, model.Task, index, answer, of);
                    return true;
                }
            }

            throw new CliException($"--index is {index}, the examples are 0 to {count - 1}.");
        }
    }

    /// <summary>Writes all predictions to a CSV file. Returns false if the model has no schema or the data is not a table.</summary>
    public static bool TryWriteAll(ParseResult parsed, Option<bool> json, ModelUse use, string path, CancellationToken cancellation)
    {
        if (use.ReadTable(parsed) is not var (model, rows, of))
        {
            return false;
        }

        rows.KeepsBlankRows = true;
        rows.Population = model.Task.Filter?.Condition;
        using (rows)
        {
            int count = 0;
            int labelled = 0;
            int correct = 0;
            WholeFile.Write(path, stream =>
            {
                using var file = new StreamWriter(stream, leaveOpen: true) { NewLine = "\n" };
                file.WriteLine(string.Join(',', HeadingOf(model.Task).Select(FormulaGuard.Cell)));
                foreach (var answer in model.Answer(rows, cancellation))
                {
                    file.WriteLine(string.Join(',', CellsOf(model.Task, count++, answer).Select(FormulaGuard.Cell)));
                    labelled += double.IsNaN(answer.Target) ? 0 : 1;
                    correct += answer.Class == answer.Target && !model.Task.Objective.IsRegression ? 1 : 0;
                }
            });

            bool isEvaluated = labelled > 0 && !model.Task.Objective.IsRegression;
            var facts = new JsonObject
            {
                ["file"] = path,
                ["count"] = count,
                ["correct"] = isEvaluated ? correct : null,
            };
            AddDiagnostics(facts, rows, OutsideFilter(model.Task.FilterText, rows.OutsideLines));
            Facts.Write(parsed, json, facts, output =>
                output.WriteLine(
                    $"{path}: {count} predictions of '{TextTable.Printable(model.Task.Target.Name)}' for {of}, in their order{(isEvaluated ? $"; {correct} of {labelled} labelled rows are correct" : "")}."
                )
            );
            return true;
        }
    }

    private static IEnumerable<string> HeadingOf(TableTask task)
    {
        IEnumerable<string> heading = ["index", "label", "predicted", "row"];
        heading = task.Schema.Identifier is { } identifier ? heading.Append(task.Schema.Fields[identifier].Name) : heading;
        return task.Objective.IsRegression ? heading : [.. heading, "class", .. task.Target.Levels.Select(level => $"probability {level}")];
    }

    private static IEnumerable<string> CellsOf(TableTask task, int index, TableAnswer answer)
    {
        bool isNumber = task.Objective.IsRegression;
        IEnumerable<string> cells =
        [
            $"{index}",
            double.IsNaN(answer.Target) ? "" : Text(answer.Target),
            isNumber ? Text(answer.Outputs.Span[0]) : $"{answer.Class}",
            $"{answer.Line}",
        ];
        cells = answer.Identifier is { } identifier ? cells.Append(identifier) : cells;
        return isNumber ? cells : [.. cells, task.Target.Levels[answer.Class], .. answer.Outputs.ToArray().Select(Text)];
    }

    private static void WriteOne(
        ParseResult parsed,
        Option<bool> json,
        SchemaRows rows,
        TableTask task,
        int index,
        TableAnswer answer,
        string of
    )
    {
        bool isNumber = task.Objective.IsRegression;
        string predicted = isNumber ? Text(answer.Outputs.Span[0]) : task.Target.Levels[answer.Class];
        string? label = null;
        if (!double.IsNaN(answer.Target))
        {
            label = isNumber ? Text(answer.Target) : task.Target.Levels[(int)answer.Target];
        }

        var facts = new JsonObject
        {
            ["index"] = index,
            ["label"] = double.IsNaN(answer.Target) ? null : answer.Target,
            ["predicted"] = isNumber ? answer.Outputs.Span[0] : answer.Class,
            ["row"] = answer.Line,
            ["identifier"] = answer.Identifier,
        };
        AddDiagnostics(facts, rows, OutsideFilter(task.FilterText, rows.OutsideLines.FindAll(line => line == answer.Line)));
        if (!isNumber)
        {
            facts["class"] = predicted;
            facts["probabilities"] = new JsonObject(
                task.Target.Levels.Select((level, i) => KeyValuePair.Create(level, (JsonNode?)answer.Outputs.Span[i]))
            );
        }

        Facts.Write(parsed, json, facts, output =>
        {
            output.WriteLine(
                TextTable.Printable(
                    $"example {index} of {of} (line {answer.Line}{(answer.Identifier is { Length: > 0 } id ? $", {id}" : "")}): predicted {predicted}{(label is null ? "" : $", label {label}")}"
                )
            );
            foreach (var (i, level) in isNumber ? [] : task.Target.Levels.Index())
            {
                output.WriteLine(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"  {NumberText.Percent(answer.Outputs.Span[i], 3), 7}  {TextTable.Printable(level)}"
                    )
                );
            }
        });
    }

    /// <summary>The warning about the lines that fail a model's filter; none if there are none.</summary>
    public static Diagnostic[] OutsideFilter(string? filter, List<int> lines)
    {
        if (lines is [])
        {
            return [];
        }

        string rowsFail = lines.Count == 1 ? $"Line {lines[0]} fails" : $"{lines.Count} rows, first line {lines[0]}, fail";
        string text = $"{rowsFail} the model's filter '{filter}'. The model has seen no such rows, so their predictions may be far off.";
        return [ModelCodes.RowsOutsideFilter.Of(text)];
    }

    /// <summary>Reports the diagnostics of the rows so far, and adds them to the JSON output.</summary>
    private static void AddDiagnostics(JsonObject facts, SchemaRows rows, Diagnostic[] others)
    {
        var (empty, line) = rows.EmptyRows;
        string rowsAre = empty == 1 ? $"Line {line} has" : $"{empty} rows, first line {line}, have";
        var gap = ModelCodes.RowsWithoutInputs.Of($"{rowsAre} no value that the model uses. Such rows get a prediction too.");
        Diagnostic[] gaps = empty == 0 ? [] : [gap];
        Diagnostic[] ofModel = [.. rows.Misfits.PredictionWarnings, .. gaps, .. others];
        Diagnostic[] ofTable = [.. rows.RowNotes()];
        DiagnosticSink.Report(ofModel);

        // The reader reports skipped rows only at the table's end, which a single prediction does not reach.
        DiagnosticSink.Report(ofTable.Select(diagnostic => diagnostic.Within(rows.Table.Path)));
        DiagnosticJson.AddTo(facts, ofModel.Concat(ofTable));
    }

    private static string Text(double number) => number.ToString(CultureInfo.InvariantCulture);

    /// <summary>Every digit of a prediction. The shortest text of a large float would round its integer digits.</summary>
    private static string Text(float number) =>
        Math.Abs(number) < 16
            ? number.ToString(CultureInfo.InvariantCulture)
            : ((double)number).ToString("0.######", CultureInfo.InvariantCulture);
}
