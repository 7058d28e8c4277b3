using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl model predict</c> for a fitted formula: every row of a table, in its order.</summary>
internal sealed class FormulaPredictions(ParseResult parsed, Option<bool> json, string file, string data)
{
    private const string RelativeHazard =
        "'predicted' is not a risk, but the hazard relative to a row of zeros and reference categories (R's reference = \"zero\").";

    private static readonly string[] Numbers = ["predicted", "linear predictor", "std. error"];

    private readonly FormulaPredictor _model = new(FormulaModel.Parse(File.ReadAllText(file)));

    public void WriteOne(int index, CancellationToken cancellation)
    {
        using var rows = Open();
        int count = 0;
        foreach (double[] numbers in Predict(rows, cancellation))
        {
            if (count++ != index)
            {
                continue;
            }

            UnusableCells.RequireNone(rows);
            var facts = new JsonObject
            {
                ["index"] = index,
                ["predicted"] = JsonOutput.Number(numbers[0]),
                ["linearPredictor"] = JsonOutput.Number(numbers[1]),
                ["error"] = JsonOutput.Number(numbers[2]),
                ["row"] = rows.Line,
                ["identifier"] = KeyIn(rows).Select(rows.TextOf).SingleOrDefault(),
            };
            int undefined = double.IsNaN(numbers[1]) ? 1 : 0;
            var outside = rows.OutsideLines.FindAll(line => line == rows.Line);
            Warn(facts, rows, undefined, outside);
            var known = Numbers.Zip(numbers).Where(n => !double.IsNaN(n.Second)).Select(n => $"{n.First} {ResultTable.TextOf(n.Second)}");
            string text =
                $"example {index} of the rows of {data} (line {rows.Line}): {string.Join(", ", known.DefaultIfEmpty("undefined"))}";
            Report(rows, facts, text);
            return;
        }

        throw new CliException($"--index is {index}, the examples are 0 to {count - 1}.");
    }

    public void WriteAll(string path, CancellationToken cancellation)
    {
        using var rows = Open();
        int count = 0;
        int undefined = 0;
        WholeFile.Write(path, stream =>
        {
            using var csv = new StreamWriter(stream, leaveOpen: true) { NewLine = "\n" };
            Line(["index", .. Numbers, "row", .. KeyIn(rows).Select(field => _model.Schema.Fields[field].Name)]);
            foreach (double[] numbers in Predict(rows, cancellation))
            {
                Line([
                    $"{count++}",
                    .. numbers.Select(n => ResultTable.ExactTextOf(n)),
                    $"{rows.Line}",
                    .. KeyIn(rows).Select(rows.TextOf),
                ]);
                undefined += double.IsNaN(numbers[1]) ? 1 : 0;
            }

            void Line(string[] cells) => csv.WriteLine(string.Join(',', cells.Select(FormulaGuard.Cell)));
        });
        var facts = new JsonObject { ["file"] = path, ["count"] = count };
        Warn(facts, rows, undefined, rows.OutsideLines);
        Report(rows, facts, $"{path}: {count} predictions of {_model.Model.Formula} for the rows of {data}, in their order.");
    }

    private void Report(SchemaRows rows, JsonObject facts, string text)
    {
        List<string> lines = [TextTable.Printable(text)];
        if (_model.Times is not null)
        {
            facts["note"] = RelativeHazard;
            lines.Add(RelativeHazard);
        }

        if (_model.Filter is { } filter && rows.Population is null)
        {
            string absent = _model.Schema.Fields[filter.Fields.First(field => rows.PositionOf(field) < 0)].Name;
            string note = $"The model was fitted where {_model.Model.Where}. That was not checked, as the table has no column '{absent}'.";
            facts["filterNote"] = note;
            lines.Add(TextTable.Printable(note));
        }

        Facts.Write(parsed, json, facts, output => lines.ForEach(output.WriteLine));
    }

    /// <summary>The field that identifies rows, if the table has its column.</summary>
    private int[] KeyIn(SchemaRows rows) => _model.Schema.Identifier is { } field && rows.ColumnOf(field) is not "" ? [field] : [];

    private SchemaRows Open()
    {
        var rows = Datasets.TableOf(data, DatasetLimits.None).Open(_model.Schema, [.. _model.Fields]);
        try
        {
            if (_model.Schema.Target is { } target && !rows.HasTarget && _model.Fields.Contains(target))
            {
                rows.Misfits.Add(MisfitKind.NoColumn, _model.Schema.Fields[target]);
            }

            rows.Misfits.RequireNone(data);
            rows.KeepsBlankRows = true;
            if (_model.Filter is { } filter && filter.Fields.All(field => rows.PositionOf(field) >= 0))
            {
                rows.ReadIfPresent(filter.Fields);
                rows.Population = filter;
            }

            return rows;
        }
        catch
        {
            rows.Dispose();
            throw;
        }
    }

    private IEnumerable<double[]> Predict(SchemaRows rows, CancellationToken cancellation)
    {
        while (rows.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            double[] row = [.. rows.Values];
            double predictor = _model.PredictorAt(row);
            yield return [_model.Response(predictor), predictor, double.IsNaN(predictor) ? double.NaN : _model.ErrorAt(row)];
        }

        UnusableCells.RequireNone(rows);
    }

    private void Warn(JsonObject facts, SchemaRows rows, int undefined, List<int> outside)
    {
        List<Diagnostic> warnings = [.. rows.Misfits.PredictionWarnings, .. TablePredictions.OutsideFilter(_model.Model.Where, outside)];
        warnings.AddRange(_model.Warnings);
        if (undefined > 0)
        {
            warnings.Add(
                ModelCodes.PredictionUndefined.Of(
                    $"{undefined} {(undefined == 1 ? "row has" : "rows have")} no prediction: a value is missing or undefined, "
                        + "or its category had no rows in the fit."
                )
            );
        }

        if (_model is { IsRelative: true, Times: null })
        {
            warnings.Add(
                ModelCodes.LinearPredictorOnly.Of(
                    "The intercepts of the strata stay at the sites, so there is only the linear predictor without them."
                )
            );
        }

        DiagnosticSink.Report(warnings);
        DiagnosticJson.AddTo(facts, warnings);
    }
}
