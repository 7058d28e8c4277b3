using System.Text.Json.Nodes;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Presents survival curves: every interval for programs, a few times for people.</summary>
internal sealed class SurvivalLayout(Study study, SurvivalOutcome outcome, RowExpression? by, SurvivalCurve[] curves, TimeGrid grid)
{
    /// <summary>A median whose range is at most this share of it is also given as one number, the range's end.</summary>
    private const double NarrowRange = 0.05;

    private readonly NamedCurve[] _groups = [.. NameCurves(study, by, curves)];

    public SurvivalPlot Plot => new(study, outcome.Time, by, curves, Ticks());

    /// <summary>Whether the estimates at the times shown are those of the pooled rows.</summary>
    public bool HasExactValues => IsPooled ? grid.HoldsAllTimes : IsExact;

    public bool IsPooled => study.Analysis.PoolsSteps;

    private bool IsExact => Array.TrueForAll(curves, curve => curve.IsExact);

    /// <param name="events">Each group's events; null if they are suppressed.</param>
    /// <param name="chosen">The times to report; none for round ones.</param>
    /// <param name="test">The log-rank test, if there are groups.</param>
    public TaskResult ToResult(long?[] events, double[] chosen, TestResult? test)
    {
        var (times, printedTimes) = Times(curve => TimesOf(curve, chosen));
        var (groups, printedGroups) = Groups(events);
        string formula = study.State.Question.Formula!,
            happened = BinaryOutcome.EventOf(outcome.Event);
        return new TaskResult(
            $"Kaplan-Meier: {formula} (event: {happened})",
            [Points(), groups, new("tests", "Tests", TestResult.Columns, test is null ? [] : [test.Cells]), times]
        )
        {
            Heading = "Kaplan-Meier estimate of survival",
            Subheading = $"{formula} (event: {happened})",
            Methods =
            [
                $"Survival was estimated by the Kaplan-Meier method{(HasExactValues ? "" : " on grouped times")}, "
                    + $"with {(outcome.Start is null ? "" : "delayed entry and ")}log-log confidence intervals"
                    + (
                        test is null or { Statistic: double.NaN }
                            ? ""
                            : $", and compared by a log-rank test {LogRankTest.StratificationOf(study)}"
                    ),
                .. PoolingMethod,
            ],
            Shown = [printedGroups, printedTimes],
            Notes = [.. Notes(test)],
            Details = new JsonObject
            {
                ["formula"] = formula,
                ["outcomeEvent"] = happened,
                ["events"] = events.Contains(null) ? null : events.Sum(),
                ["step"] = TimeGrid.Multiples(grid.Step, 1)[0],
                ["exact"] = IsExact,
                ["pooled"] = IsPooled,
            },
            Figure = Plot.OfSurvival(FindingOf(study, test)),
        };
    }

    /// <summary>The sentence of the methods on pooled curves; none for others.</summary>
    public string[] PoolingMethod => IsPooled ? [$"Curves were shown in steps of at least {study.MinRows} events"] : [];

    /// <summary>The notes that mark pooled curves.</summary>
    public string[] PoolingNotes()
    {
        string values = HasExactValues
            ? "The estimates at the times shown are exact."
            : $"The estimates rest on a grid with steps of {Text(grid.Step)}, and a row censored between two of its times counts half.";
        string ofEntry = outcome.Start is null
            ? PooledCurves.HowToAskForExact
            : "Rows are at risk only after their entry, and a number at risk is also hidden if it would count few entries.";
        return
        [
            $"The curves are pooled: each step has at least {study.MinRows} events, and keeps as many from the steps of earlier curves, "
                + $"so a time that you have set can lie inside one. {values} {ofEntry}",
            $"At risk are the rows that remain after the time shown. Such a number is hidden if it would count fewer than {study.MinRows} "
                + "censored rows, which a later step then includes.",
        ];
    }

    /// <summary>The test as a figure states it; none if it is undefined.</summary>
    public static string[] FindingOf(Study study, TestResult? test) =>
        test is null or { P: double.NaN } ? [] : [$"Log-rank {test.Probability}, {LogRankTest.StratificationOf(study)}"];

    /// <summary>The times to report: the chosen ones, or else round ones, or at level strict all.</summary>
    public IEnumerable<double> TimesOf(SurvivalCurve curve, double[] chosen)
    {
        if (chosen is not [])
        {
            return chosen;
        }

        if (study.IsStrict)
        {
            return curve.Points.Skip(1).Select(point => point.Time);
        }

        var ticks = Ticks().Where(tick => tick > 0 && tick <= curve.Points[^1].Time);
        return IsPooled ? ticks.Append(curve.Points[^1].Time).Select(LastEdgeUpTo).Where(time => time > 0).Distinct() : ticks;

        double LastEdgeUpTo(double tick) => curve.Points.FindLast(point => point.Time <= tick)!.Time;
    }

    /// <summary>A curve's estimate, standard error and interval at a time, for people.</summary>
    public static string[] CellsAt(SurvivalCurve curve, double time) =>
        curve.At(time) switch
        {
            null => [time > curve.Points[^1].Time ? "after the curve's end" : "inside an interval", "", ""],
            { Error: double.NaN } => ["0.000", "undefined", "undefined"],
            var p => [$"{p.Survival:0.000}", $"{p.Error:0.0000}", $"{p.Low:0.000} to {p.High:0.000}"],
        };

    private static IEnumerable<NamedCurve> NameCurves(Study study, RowExpression? by, SurvivalCurve[] curves)
    {
        foreach (var (group, curve) in curves.Index())
        {
            string name = by?.Levels[group] ?? "all";
            string label = by is null ? "all" : study.Labels.Of(by, group);
            yield return new NamedCurve(name, label, curve);
        }
    }

    private static string Text(double? time) => ResultTable.TextOf(time);

    private ResultTable Points()
    {
        List<object?[]> rows = [];
        foreach (var (name, _, curve) in _groups)
        {
            foreach (var p in curve.Points)
            {
                long events = p.Exits.EventsBefore + p.Exits.EventsAtEnd;
                long? censored = p.IsCounted ? p.Exits.All - events : null;
                rows.Add([name, p.Time, p.ShownAtRisk, events, censored, p.Survival, p.Error, p.Low, p.High]);
            }
        }

        return new(
            "survival",
            "Survival",
            ["group", "time", "at risk", "events", "censored", "survival", "std. error", "low", "high"],
            rows
        );
    }

    private (ResultTable ForPrograms, ResultTable Printed) Groups(long?[] events)
    {
        var rows = new List<object?[]>();
        var printed = new List<object?[]>();
        foreach (var ((name, label, curve), count) in _groups.Zip(events))
        {
            var (from, to) = curve.Median;
            var (low, high) = curve.MedianInterval;
            long size = curve.Points[0].AtRisk;
            rows.Add([name, size, count, to - from <= NarrowRange * to ? to : null, from, to, low, high]);
            string later = $"over {Text(curve.Points[^1].Time)}";
            string median = (from, to) switch
            {
                (null, _) => later,
                (_, null) => $"at least {Text(from)}",
                _ => string.Join(" to ", new[] { Text(from), Text(to) }.Distinct()),
            };
            string interval = low is null ? later : $"{Text(low)} to {(high is null ? later : Text(high))}";
            bool showsMedian = curve.Points.Count > 1 || from is not null;
            string[] ofMedian = showsMedian ? [median, interval] : ["", ""];
            printed.Add([label, size, count, .. ofMedian]);
        }

        string[] columns = ["group", "n", "events", "median"];
        var table = new ResultTable("groups", "Groups", [.. columns, "median from", "median to", "median low", "median high"], rows);
        return (table, table with { Columns = [.. columns, "95 % CI"], Rows = printed });
    }

    private (ResultTable ForPrograms, ResultTable Printed) Times(Func<SurvivalCurve, IEnumerable<double>> timesOf)
    {
        var rows = new List<object?[]>();
        var printed = new List<object?[]>();
        foreach (var (name, label, curve) in _groups)
        {
            foreach (double time in timesOf(curve))
            {
                var p = curve.At(time);
                rows.Add([name, time, p?.ShownAtRisk, p?.Survival, p?.Error, p?.Low, p?.High]);
                printed.Add([label, time, p?.ShownAtRisk, .. CellsAt(curve, time)]);
            }
        }

        string[] columns = ["group", "time", "at risk", "survival", "std. error"];
        var table = new ResultTable("times", "Survival", [.. columns, "low", "high"], rows);
        return (table, table with { Columns = [.. columns, "95 % CI"], Rows = printed });
    }

    private IEnumerable<string> Notes(TestResult? test)
    {
        if (test is not null)
        {
            string name = $"Log-rank test, {LogRankTest.StratificationOf(study)}";
            yield return $"{test with { Name = name }}";
        }

        yield return study.Analysis.Propensity is null
            ? $"Greenwood errors and log-log intervals.{(IsPooled ? "" : " At risk are the rows whose time is at least the one shown.")}"
            : "Log-log intervals. Counts are of rows, without weights."
                + (study.State.Question.HazardRatio ? "" : " For a test, set hazard-ratio or fit a Cox model.");
        if (IsPooled)
        {
            foreach (string note in PoolingNotes())
            {
                yield return note;
            }

            int enough = StepChoice.MedianFactor * study.MinRows;
            yield return $"The median of a group of {enough} or more rests on all times. Its interval is widened to the steps.";
            yield break;
        }

        yield return IsExact
            ? "The estimate is exact: every time lies on the grid."
            : $"The grid has steps of {Text(grid.Step)}. A row censored between two of its times counts half "
                + "there, and a median is a range.";
        yield return study.IsStrict
            ? $"Intervals are merged to at least {study.MinRows} events, and a curve ends while more than that are still to come. "
                + "Events exactly at a time shown are counted with noise, so a number at risk can be a few rows off."
            : $"A curve ends before fewer than {study.MinRows} are at risk.";
    }

    /// <summary>Four to ten evenly spaced round times at which the numbers at risk are known, such as whole years in months.</summary>
    private double[] Ticks()
    {
        double end = curves.Max(curve => curve.Points[^1].Time);
        if (end == 0)
        {
            return [0];
        }

        // An exact curve is known between its edges too. Years in days have no round multiple of their step.
        double round = NiceBinEdges.Between(0, end, 4)[1];
        int shortest = 1 + (int)(end / grid.Step / 10);
        var strides = Enumerable.Range(shortest, (3 * shortest / 2) + 1);
        var steps = strides.Select(stride => TimeGrid.Multiples(stride * grid.Step, 1)[0]);
        bool isInMonths = study.Labels.Of(outcome.Time).Contains("month", StringComparison.OrdinalIgnoreCase);
        double step = steps.Concat(IsExact && round > grid.Step ? [round] : []).MinBy(Oddness);
        return [0, .. TimeGrid.Multiples(step, (int)((end / step) + 1e-9))];

        int Oddness(double step)
        {
            string digits = $"{step}".Replace(".", "", StringComparison.Ordinal).Trim('0');
            bool isCalendar = isInMonths ? step is 3 or 6 or 12 or 24 or 60 : step is 365 or 365.25 && grid.Step > 1;
            if (isCalendar)
            {
                return -1;
            }

            return digits is "1" or "2" or "5" ? 0 : digits.Length;
        }
    }

    /// <summary>A group's curve, with the group's name for programs and its label for people.</summary>
    private sealed record NamedCurve(string Name, string Label, SurvivalCurve Curve);
}
