using System.Text.Json.Nodes;
using DemoFl.Analytics.BySite;
using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Evaluations;

/// <summary>The tables and the figure of a complete evaluation.</summary>
internal sealed class EvaluationReport
{
    private const string Precision = "average precision";

    private readonly PooledEvaluation _pooled;
    private readonly ClassCurve[] _curves;

    private EvaluationReport(PooledEvaluation pooled)
    {
        _pooled = pooled;
        _curves = Array.FindAll(pooled.Curves, curve => curve.Groups is not null);
    }

    private EvaluationState State => _pooled.State;

    private EvaluatedModel[] Models => State.Request.Models;

    /// <exception cref="InvalidDataException">The evaluation is not complete.</exception>
    public static TaskResult Of(EvaluationState state)
    {
        if (PooledEvaluation.Replay(state) is not { Next: null, Refusal: null } pooled)
        {
            throw StudyState.Invalid();
        }

        var result = new EvaluationReport(pooled).Pooled();
        return state.BySite is null
            ? result
            : SiteReport.AddTo(result, state.BySite, state.Parties.Length, [new EvaluationSheet(pooled).Sheet]);
    }

    private static string TextOf(Measure? measure) =>
        measure switch
        {
            null => "withheld",
            { Name: Precision } => $"{Math.Floor(1000 * measure.Low) / 1000:0.000} to {Math.Ceiling(1000 * measure.High) / 1000:0.000}",
            _ => FigureGroup.TextOf(measure),
        };

    private TaskResult Pooled()
    {
        Line[] lines = [.. Models.SelectMany((_, model) => LinesOf(model))];
        var rows = lines.Select(CellsOf);
        var measures = new ResultTable("measures", "Measures", ["model", "class", .. Measure.Columns], [.. rows]);
        ResultTable[] ofCurves = _curves is [] ? [] : [Joined(groups => groups.Table()), Joined(groups => groups.Roc())];
        ResultTable[] confusion = State.Confusion is [] ? [] : [Confusion()];
        var words = new EvaluationWords(_pooled);
        return new TaskResult($"Evaluation of {Prose.List(Models.Select(model => model.Name))}", [measures, .. confusion, .. ofCurves])
        {
            Shown = [SideBySide(measures, lines), .. ByClass(lines), .. confusion.Select(AsMatrix)],
            Figure = Figure(),
            Methods = [.. words.Methods()],
            Notes = [.. words.Notes()],
            Diagnostics = [.. words.Diagnostics().WithoutRepeats()],
            Details = new JsonObject
            {
                ["rows"] = (long)State.Totals[0][0].Count,
                ["sites"] = State.Parties.Length,
                [SitesWithRows.Field] = State.Census[0].Sites[0],
                ["models"] = new JsonObject(Models.Select(model => KeyValuePair.Create(model.Name, (JsonNode?)model.Sha256))),
            },
        };
    }

    private IEnumerable<Line> LinesOf(int model)
    {
        yield return new Line(model, null, new Measure("n", State.Totals[model][0].Count));
        foreach (var (name, total) in State.Request.FigureNames.Zip(State.Totals[model]).Where(figure => figure.Second.Count > 0))
        {
            yield return new Line(model, null, new Measure(name, total.Value));
        }

        var curves = Array.FindAll(_curves, curve => curve.Model == model);
        if (curves.Length > 2 && curves.Length == State.Census[model].Classes)
        {
            yield return new Line(model, null, new Measure("macro AUC", curves.Average(curve => curve.Measures[0].Value)));
        }

        foreach (var curve in curves)
        {
            var (low, high) = curve.Groups!.PrecisionBounds();
            yield return new Line(model, curve, new Measure("n in class", curve.Groups.Totals.Sum(group => group.Observed)));
            yield return new Line(model, curve, curve.Measures[0]);
            yield return new Line(model, curve, new Measure(Precision, double.NaN) { Low = low, High = high });
            foreach (var measure in curve.Measures[1..])
            {
                yield return new Line(model, curve, measure);
            }
        }
    }

    private string? ClassOf(ClassCurve? curve) => curve is null ? null : _pooled.ClassName(curve.Model, curve.Label);

    private object?[] CellsOf(Line line) => [Models[line.Model].Name, ClassOf(line.Curve), .. line.Measure.Cells];

    private bool IsOneOfSeveral(Line line) => line.Curve is not null && State.Census[line.Model].Classes > 2;

    /// <summary>A row for each measure, and a column for each model.</summary>
    private ResultTable SideBySide(ResultTable measures, Line[] lines)
    {
        List<object?[]> rows = [];
        var shown = lines.Where(line => !IsOneOfSeveral(line));
        foreach (var ofMeasure in shown.GroupBy(line => line.Measure.Name))
        {
            var byModel = Models.Select((_, model) => ofMeasure.FirstOrDefault(line => line.Model == model));
            rows.Add([ofMeasure.Key, .. byModel.Select(line => TextOf(line?.Measure))]);
        }

        return measures with
        {
            Columns = ["measure", .. Models.Select(model => model.Name)],
            Rows = [.. rows],
        };
    }

    private IEnumerable<ResultTable> ByClass(Line[] lines)
    {
        string[] shown = ["n in class", RocArea.Name, Precision, ScoreMeasures.Slope];
        var curves = lines.Where(line => IsOneOfSeveral(line) && shown.Contains(line.Measure.Name)).GroupBy(line => line.Curve!);
        List<object?[]> rows = [];
        foreach (var ofCurve in curves)
        {
            var cells = ofCurve.Select(line => TextOf(line.Measure));
            rows.Add(RowOf(ofCurve.Key, cells));
        }

        return rows is [] ? [] : [new ResultTable("classes", "Each class against the rest", ["model", "class", .. shown], [.. rows])];
    }

    private object?[] RowOf(ClassCurve curve, IEnumerable<object?> cells) => [Models[curve.Model].Name, ClassOf(curve), .. cells];

    private ResultTable Joined(Func<RiskGroups, ResultTable> tableOf)
    {
        var first = tableOf(_curves[0].Groups!);
        var rows = _curves.SelectMany(curve => tableOf(curve.Groups!).Rows, RowOf);
        return first with { Columns = ["model", "class", .. first.Columns], Rows = [.. rows] };
    }

    private ResultTable Confusion()
    {
        List<object?[]> rows = [];
        foreach (var (model, (least, slack)) in State.Confusion.Index())
        {
            for (int actual = 0; actual < least.Length; actual++)
            {
                foreach (var (predicted, count) in least[actual].Index())
                {
                    string[] names = [Models[model].Name, _pooled.ClassName(model, actual), _pooled.ClassName(model, predicted)];
                    rows.Add([.. names, slack == 0 ? count : null, count, count + slack]);
                }
            }
        }

        return new ResultTable("confusion", "Confusion matrix", ["model", "class", "predicted", "n", "low", "high"], rows);
    }

    private static ResultTable AsMatrix(ResultTable cells)
    {
        object?[] classes = [.. cells.Rows.Select(cell => cell[2]).Distinct()];
        List<object?[]> rows = [];
        foreach (var ofClass in cells.Rows.GroupBy(cell => (Model: cell[0], Class: cell[1])))
        {
            var counts = classes.Select(predicted => ofClass.FirstOrDefault(cell => Equals(cell[2], predicted)));
            rows.Add([ofClass.Key.Model, ofClass.Key.Class, .. counts.Select(CountIn)]);
        }

        return cells with
        {
            Columns = ["model", "true class", .. classes.Select(name => $"predicted {name}")],
            Rows = [.. rows],
        };

        static object? CountIn(object?[]? cell) => cell is [.., var exact, var low, var high] ? exact ?? $"{low} to {high}" : null;
    }

    /// <summary>A single group has no curve: it would be the diagonal.</summary>
    private string Figure()
    {
        var series =
            from curve in _curves
            where curve.Groups!.Totals.Length > 1
            let name = _pooled.NameOf(_pooled.NameOf(RocArea.Name, curve), curve.Model)
            select curve.Groups!.Series($"{name} = {TextOf(curve.Measures[0])}");
        return _curves is [] ? "" : ValidationPlot.Of([.. series], _curves[0].Groups!.Axes);
    }

    private sealed record Line(int Model, ClassCurve? Curve, Measure Measure);
}
