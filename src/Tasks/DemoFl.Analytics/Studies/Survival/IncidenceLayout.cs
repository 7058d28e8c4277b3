using System.Text.Json.Nodes;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Presents cumulative incidence by group and cause, at the times of the curves of all causes.</summary>
internal sealed class IncidenceLayout(Study study, CountedCause[] causes, RowExpression? by, SurvivalCurve[] curves, TimeGrid grid)
{
    private const string Title = "Cumulative incidence";

    private readonly SurvivalLayout _survival = new(study, causes[0].Outcome, by, curves, grid);

    private bool IsExact => Array.TrueForAll(curves, curve => curve.IsExact);

    private IEnumerable<Line> Lines
    {
        get
        {
            for (int group = 0; group < curves.Length; group++)
            {
                foreach (var cause in causes)
                {
                    yield return new Line(group, by?.Levels[group] ?? "all", cause);
                }
            }
        }
    }

    /// <param name="chosen">The times to report; none for round ones.</param>
    /// <param name="test">The log-rank test of the first cause's hazard, if there is one.</param>
    public TaskResult ToResult(double[] chosen, TestResult? test)
    {
        var (times, printedTimes) = Times(chosen);
        var groups = Groups(line => line.Name, line => line.CauseName);
        string formula = study.State.Question.Formula!;
        string[] events = Array.ConvertAll(causes, cause => BinaryOutcome.EventOf(cause.Outcome.Event));
        string subheading = $"{formula} (event: {events[0]}; competing: {string.Join(", ", events[1..])})";
        var tests = new ResultTable("tests", "Tests", TestResult.Columns, test is null ? [] : [test.Cells]);
        return new TaskResult($"{Title}: {subheading}", [Points(), groups, tests, times])
        {
            Heading = $"{Title} under competing risks",
            Subheading = subheading,
            Methods =
            [
                $"Cumulative incidence was estimated by the Aalen-Johansen method{(_survival.HasExactValues ? "" : " on grouped times")}, "
                    + "with log-log confidence intervals"
                    + (
                        test is null or { Statistic: double.NaN }
                            ? ""
                            : $", and cause-specific hazards were compared by a log-rank test {LogRankTest.StratificationOf(study)}"
                    ),
                .. _survival.PoolingMethod,
            ],
            Shown = [Groups(line => LabelOf(line.Group), line => line.Cause.Label), printedTimes],
            Notes = [.. Notes(test)],
            Details = new JsonObject
            {
                ["formula"] = formula,
                ["outcomeEvent"] = events[0],
                ["events"] = causes[0].Events.Contains(null) ? null : causes[0].Events.Sum(),
                ["step"] = TimeGrid.Multiples(grid.Step, 1)[0],
                ["exact"] = IsExact,
                ["pooled"] = _survival.IsPooled,
            },
            Figure = FigureOfAll(),
            FurtherFigures = [.. FiguresOfCauses(test).Where(figure => figure.Svg is not "")],
        };
    }

    private string LabelOf(int group) => by is null ? "all" : study.Labels.Of(by, group);

    /// <summary>While the colours suffice, each group has one, and each cause a dash pattern.</summary>
    private string FigureOfAll()
    {
        var plot = _survival.Plot;
        bool hasColoursByGroup = by is not null && curves.Length <= SeriesStyle.Colours;
        List<PlottedCurve> lines = [];
        foreach (var (i, line) in Lines.Index())
        {
            string label = by is null ? line.Cause.Label : $"{plot.Groups[line.Group].Label}: {line.Cause.Label}";
            var style = hasColoursByGroup ? new SeriesStyle(line.Group, i % causes.Length) : SeriesStyle.Of(i);
            lines.Add(new PlottedCurve(label, line.Curve, style));
        }

        return plot.OfIncidence(cause: null, [.. lines], findings: []);
    }

    private IEnumerable<(string Name, string Svg)> FiguresOfCauses(TestResult? test)
    {
        var plot = _survival.Plot;
        foreach (var (index, cause) in causes.Index())
        {
            var lines = plot.Groups.Zip(cause.Curves, (group, curve) => group with { Curve = curve });
            var findings = SurvivalLayout
                .FindingOf(study, index == 0 ? test : null)
                .Select(finding => $"{finding}, for the cause-specific hazard");
            yield return ($"cause-{index + 1}", plot.OfIncidence(cause.Label, [.. lines], findings));
        }
    }

    private ResultTable Groups(Func<Line, string> nameOf, Func<Line, string> causeOf) =>
        new(
            "groups",
            "Groups",
            ["group", "cause", "n", "events"],
            [
                .. Lines.Select(line =>
                    new object?[] { nameOf(line), causeOf(line), line.Curve.Points[0].AtRisk, line.Cause.Events[line.Group] }
                ),
            ]
        );

    private ResultTable Points()
    {
        List<object?[]> rows = [];
        foreach (var line in Lines)
        {
            foreach (var (p, events) in line.Curve.Points.Zip(line.Cause.AtPoints[line.Group]))
            {
                object?[] estimate = [p.Survival, p.Error, p.Low, p.High];
                rows.Add([line.Name, line.CauseName, p.Time, p.ShownAtRisk, events.Count, .. estimate]);
            }
        }

        return new("incidence", Title, ["group", "cause", "time", "at risk", "events", "incidence", "std. error", "low", "high"], rows);
    }

    private (ResultTable ForPrograms, ResultTable Printed) Times(double[] chosen)
    {
        var rows = new List<object?[]>();
        var printed = new List<object?[]>();
        foreach (var line in Lines)
        {
            foreach (double time in _survival.TimesOf(line.Curve, chosen))
            {
                var p = line.Curve.At(time);
                object?[] estimate = [p?.Survival, p?.Error, p?.Low, p?.High];
                rows.Add([line.Name, line.CauseName, time, p?.ShownAtRisk, .. estimate]);
                string[] printedEstimate = SurvivalLayout.CellsAt(line.Curve, time);
                printed.Add([LabelOf(line.Group), line.Cause.Label, time, p?.ShownAtRisk, .. printedEstimate]);
            }
        }

        string[] columns = ["group", "cause", "time", "at risk", "incidence", "std. error"];
        var table = new ResultTable("times", Title, [.. columns, "low", "high"], rows);
        return (table, table with { Columns = [.. columns, "95 % CI"], Rows = printed });
    }

    private IEnumerable<string> Notes(TestResult? test)
    {
        if (test is not null)
        {
            string name = $"Log-rank test of the hazard of {causes[0].Outcome.Event.Name}, {LogRankTest.StratificationOf(study)}";
            yield return $"{test with { Name = name }}";
        }

        yield return "Aalen-Johansen estimates with log-log intervals. A row with several events counts for the first cause. "
            + "Counts are of rows, without weights.";
        if (_survival.IsPooled)
        {
            foreach (string note in _survival.PoolingNotes())
            {
                yield return note;
            }

            yield break;
        }

        yield return IsExact
            ? "The estimate is exact: every time lies on the grid."
            : "A row that is censored inside an interval counts half there.";
        yield return study.IsStrict
            ? $"Intervals are merged to at least {study.MinRows} events of each cause, and a number at risk can be a few rows off."
            : $"A curve ends before fewer than {study.MinRows} are at risk.";
    }

    private sealed record Line(int Group, string Name, CountedCause Cause)
    {
        public string CauseName => Cause.Outcome.Event.Name;

        public SurvivalCurve Curve => Cause.Curves[Group];
    }
}
