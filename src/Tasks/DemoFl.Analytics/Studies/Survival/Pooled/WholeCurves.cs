using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>The curves on the whole grid, which exist only while the coordinator reduces a sum to the steps of pooled curves.</summary>
/// <param name="cells">The table.</param>
/// <param name="counts">Its rows.</param>
/// <param name="weights">The result of <see cref="ExitCells.Weigh"/>; empty without weights.</param>
/// <param name="minRows">The minimum count m.</param>
internal sealed class WholeCurves(ExitCells cells, double[] counts, double[] weights, int minRows)
{
    private readonly double[] _sums = weights is [] ? counts : weights[..cells.Count];
    private readonly double[] _squares = weights is [] ? counts : weights[cells.Count..];

    /// <summary>By group; null without delayed entry.</summary>
    public GroupEntries[]? Entries { get; init; }

    /// <summary>Whether a curve with delayed entry would rest on few rows at an early event.</summary>
    public bool StartsThin => Entries?.Where((entries, group) => entries.StartsThin(CurveOf(group), minRows)).Any() ?? false;

    private IEnumerable<int> Intervals => Enumerable.Range(0, cells.Intervals);

    /// <summary>The lists that <see cref="PooledEstimates.Read"/> takes.</summary>
    public double[][] AtSteps(PooledSteps steps, CurveHazardRatio? ratios, double? horizon)
    {
        SurvivalCurve[] curves = [.. Enumerable.Range(0, cells.Groups).Select(CurveOf)];
        List<double[]> lists = [];
        List<double[]> means = [];
        foreach (var (group, fromStart) in curves.Index())
        {
            var curve = Entries?[group].Correct(fromStart) ?? fromStart;
            var (from, to) = curve.Median;
            int[] counted = [.. CountedSteps(group, fromStart, steps)];
            var edges = counted.Select(step => steps.Edges[step]);
            double[] later = Entries is null ? [] : [.. edges.Select(Entries[group].After), 0];
            lists.Add([fromStart.Points[0].AtRisk + fromStart.Points[0].Exits.Before, curve.TotalWeight, .. later]);
            lists.Add(steps.WithMedian.Contains(group) ? [from ?? PooledEstimates.None, to ?? PooledEstimates.None] : []);
            lists.Add([.. OtherExits(group, steps, counted)]);
            for (int kind = 1; kind <= cells.Causes; kind++)
            {
                var estimates = cells.Causes == 1 ? curve : IncidenceOf(curve, group, kind);
                lists.Add([.. StepsOf(estimates, group, kind, steps)]);
            }

            // The means up to two close times would give the curve between them.
            var shownTimes = steps.Edges.Take(steps.Shown[group][0]).Select(edge => cells.Grid.Edges[edge]);
            bool isAtStep = horizon is { } end && Rounding.Search([.. shownTimes], end, TimeGrid.Error) >= 0;
            var mean = isAtStep ? RestrictedMean.Of(curve, horizon!.Value, isWeighted: weights is not []) : null;
            means.Add(mean is null ? [] : [mean.Value, mean.Error]);
        }

        return [.. lists, ratios?.FitOrNone(curves) ?? [], .. horizon is null ? [] : means];
    }

    /// <summary>Under delayed entry, two numbers at risk also count the rows that have entered between them.</summary>
    private IEnumerable<int> CountedSteps(int group, SurvivalCurve fromStart, PooledSteps steps)
    {
        double waiting = Entries?[group].All ?? 0;
        foreach (int step in steps.Counted[group])
        {
            int edge = steps.Edges[step];
            var point = fromStart.Points[edge];
            double later = Entries?[group].After(edge) ?? 0;
            double atRisk = point.AtRisk + point.Exits.Before - point.Exits.All - later;
            double[] shown = [waiting - later, later, atRisk];
            if (Entries is null || Array.TrueForAll(shown, rows => rows == 0 || rows >= minRows))
            {
                waiting = later;
                yield return step;
            }
        }
    }

    private SurvivalCurve CurveOf(int group)
    {
        var counted = Intervals.Select(interval => cells.ExitsIn(counts, group, interval));
        Exits[] exits = [.. counted.Select(ofKinds => Exits.Of(Array.ConvertAll(ofKinds, n => (long)n)))];
        var weighted = Intervals.Select(at => new ExitWeights(cells.ExitsIn(_sums, group, at), cells.ExitsIn(_squares, group, at)));
        return new SurvivalCurve(cells.Grid.Edges, exits, minRows, isNoisy: false, weights is [] ? null : [.. weighted]);
    }

    private SurvivalCurve IncidenceOf(SurvivalCurve all, int group, int kind)
    {
        return CompetingRisks.IncidenceOf(all, [.. Intervals.Select(EventsIn)]);

        CauseEvents EventsIn(int at)
        {
            long events = (long)cells.In(counts, group, at, kind);
            return new(events, cells.In(_sums, group, at, kind), cells.In(_squares, group, at, kind));
        }
    }

    /// <summary>Each step's events, estimate and error. Time 0 is an edge of the grid, so a point has the index of its edge.</summary>
    private IEnumerable<double> StepsOf(SurvivalCurve estimates, int group, int kind, PooledSteps steps)
    {
        for (int step = 0; step < steps.Shown[group][kind - 1]; step++)
        {
            var point = estimates.Points[steps.Edges[step]];
            yield return RowsIn(steps, step, group, kind);
            yield return point.Survival;
            yield return double.IsFinite(point.Error) ? point.Error : PooledEstimates.None;
        }
    }

    /// <summary>For each step, the rows that have left without a shown event since the last number at risk.</summary>
    private IEnumerable<double> OtherExits(int group, PooledSteps steps, int[] counted)
    {
        int[] shown = steps.Shown[group];
        double others = 0;
        for (int step = 0; step < shown.Max(); step++)
        {
            for (int kind = 0; kind <= cells.Causes; kind++)
            {
                others += kind == ExitCells.Censored || step >= shown[kind - 1] ? RowsIn(steps, step, group, kind) : 0;
            }

            bool isCounted = counted.Contains(step);
            yield return isCounted ? others : PooledEstimates.None;
            others = isCounted ? 0 : others;
        }
    }

    private double RowsIn(PooledSteps steps, int step, int group, int kind)
    {
        int first = step == 0 ? 0 : steps.Edges[step - 1] + 1;
        return Enumerable.Range(first, steps.Edges[step] + 1 - first).Sum(interval => cells.In(counts, group, interval, kind));
    }
}
