using System.Globalization;
using DemoFl.Learning;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Kaplan-Meier curves on a public time grid, and the log-rank test.</summary>
internal sealed class SurvivalAnalysis : Analysis
{
    public const string Name = "survival";

    private const int MaxIntervals = 1_000;

    /// <summary>The relative error of a grid time, which has 14 digits. A time of 1/12 is on the grid of that step.</summary>
    private const double GridError = 1e-13;

    private readonly SurvivalOutcome _outcome;
    private readonly RowExpression[] _by;
    private readonly double? _step;

    public SurvivalAnalysis(StudyQuestion question)
        : base(question)
    {
        var formula = new ModelFormula(Scope, question.Formula);
        _outcome = SurvivalOutcome.Of(Scope, formula.Response);
        _by = formula is { Variables.Length: <= 1, Offsets: [] }
            ? Array.ConvertAll(formula.Variables, by => by.RequireGroups())
            : throw new ExpressionException(question.Formula!, "curves take one grouping variable, or 1 for none; the task cox takes more");
        _step =
            question.Step is not { } step ? null
            : Scope.Constant(ExpressionParser.Parse(step)) is > 0 and < 1e100 and double positive ? positive
            : throw new ExpressionException(step, "the step must be a positive time");
    }

    public override IEnumerable<RowExpression> Variables => [_outcome.Time, _outcome.Event, .. _by];

    public override RowExpression SortedBy => _outcome.Time;

    public override IEnumerable<RowExpression> Groupings => base.Groupings.Union(_by);

    public override long MaxValues => (long)SurvivalCurve.Exits * (MaxIntervals + 1) * Tabulation.Of(_by).Labels.Length;

    public override async Task<TaskResult> RunAsync(Study study)
    {
        var by = await RareCategories.MergeAsync(study, _by);
        string[] names = by is [] ? ["all"] : [.. by[0].Levels];
        long[] events = await _outcome.CountEventsAsync(study, Tabulation.Of(by));
        double[] grid = GridOf(study, (await GroupMoments.OfAsync(study, [_outcome.Time], Tabulation.Of()))[0][0]);
        double[][] edges = Array.ConvertAll(names, _ => grid);
        if (study.IsStrict)
        {
            long[][] noisy = await study.ScreenAsync([.. names.Select((_, group) => _outcome.EventsOf(Intervals(group)))]);
            edges = [.. noisy.Zip(events, (counts, total) => Merged(study, grid, counts, total))];
        }

        long[][] exact = await study.CountAsync([.. names.Select((_, group) => ExitsOf(study, Intervals(group), grid))]);
        SurvivalCurve[] curves = [.. exact.Select((exits, group) => new SurvivalCurve(names[group], edges[group], exits, study.MinRows))];
        if (curves.Any(curve => curve.Points.Count == 1))
        {
            study.Warnings.Add("A curve is empty: its group has too few events, or the step is too long.");
        }
        else if (curves.Any(curve => curve.Points.Count > MaxIntervals))
        {
            study.Warnings.Add($"The curves are cut off after {MaxIntervals} intervals. Set a longer step.");
        }

        var test = by is [] ? null : await LogRankTest.RunAsync(study, _outcome, by[0]);
        return new SurvivalLayout(study, _outcome, curves, grid).ToResult(events, test);

        Tabulation Intervals(int group) =>
            by.Aggregate(IntervalsOf(edges[group]), (all, b) => all.Where(b, names[group], level => level == group));
    }

    /// <summary>Keeps the edges with enough events since the last kept one, and enough after them.</summary>
    private static double[] Merged(Study study, double[] grid, long[] noisy, long total)
    {
        var kept = new List<double>();
        for (int first = 0, end = 1; end <= grid.Length; end++)
        {
            if (study.IsEnough(noisy[first..end].Sum(), end - first) && study.IsEnough(total - noisy[..end].Sum(), end))
            {
                kept.Add(grid[end - 1]);
                first = end;
            }
        }

        return [.. kept];
    }

    /// <summary>At level strict, the default grid is coarse, because every interval adds noise.</summary>
    private double[] GridOf(Study study, GroupMoments time)
    {
        double horizon = Math.Abs(time.Mean) + (2 * time.StandardDeviation);
        double step = _step ?? NiceBinEdges.Between(0, horizon, study.IsStrict ? (int)Math.Clamp(Math.Sqrt(study.Rows) / 3, 5, 50) : 80)[1];
        int intervals = study.IsStrict ? (int)Math.Clamp(2 * horizon / step, 1, MaxIntervals) : MaxIntervals;

        // Rounding through text makes 12 steps of 365/12 exactly 365.
        var invariant = CultureInfo.InvariantCulture;
        return [.. Enumerable.Range(1, intervals).Select(i => double.Parse((i * step).ToString("G14", invariant), invariant))];
    }

    /// <summary>The counts of <see cref="SurvivalCurve"/>. At level strict, the few rows on an edge are not counted apart.</summary>
    private Tabulation ExitsOf(Study study, Tabulation intervals, double[] grid)
    {
        bool IsOnEdge(double time) => !study.IsStrict && Rounding.Search(grid, time, GridError) >= 0;
        string[] labels = [.. intervals.Labels.SelectMany(label => Enumerable.Repeat(label, SurvivalCurve.Exits))];
        return new Tabulation([.. Variables], labels, Classify) { Redact = exits => SurvivalCurve.WithoutTail(exits, study.MinRows) };

        Func<int, int> Classify(StudyRows rows)
        {
            var (intervalOf, (times, events)) = (intervals.Classify(rows), _outcome.ValuesOf(rows));
            return row => intervalOf(row) is >= 0 and int at ? SurvivalCurve.CellOf(at, events[row] == 1, IsOnEdge(times[row])) : -1;
        }
    }

    private Tabulation IntervalsOf(double[] edges) => new([_outcome.Time], [.. edges.Select(edge => $"{edge}"), "later"], rows =>
        {
            double[] times = _outcome.ValuesOf(rows).Times;
            return row => Rounding.Search(edges, times[row], GridError) is var found && found < 0 ? ~found : found;
        });
}
