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

    private IEnumerable<int> Intervals => Enumerable.Range(0, cells.Intervals);

    /// <summary>The lists that <see cref="PooledEstimates.Read"/> takes.</summary>
    public double[][] AtSteps(PooledSteps steps, CurveHazardRatio? ratios)
    {
        SurvivalCurve[] curves = [.. Enumerable.Range(0, cells.Groups).Select(CurveOf)];
        List<double[]> lists = [];
        foreach (var (group, curve) in curves.Index())
        {
            var (from, to) = curve.Median;
            lists.Add([curve.Points[0].AtRisk + curve.Points[0].Exits.Before, curve.TotalWeight]);
            lists.Add(steps.WithMedian.Contains(group) ? [from ?? PooledEstimates.None, to ?? PooledEstimates.None] : []);
            lists.Add([.. OtherExits(group, steps)]);
            for (int kind = 1; kind <= cells.Causes; kind++)
            {
                var estimates = cells.Causes == 1 ? curve : IncidenceOf(curve, group, kind);
                lists.Add([.. StepsOf(estimates, group, kind, steps)]);
            }
        }

        return [.. lists, ratios?.FitOrNone(curves) ?? []];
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
    private IEnumerable<double> OtherExits(int group, PooledSteps steps)
    {
        int[] shown = steps.Shown[group];
        double others = 0;
        for (int step = 0; step < shown.Max(); step++)
        {
            for (int kind = 0; kind <= cells.Causes; kind++)
            {
                others += kind == ExitCells.Censored || step >= shown[kind - 1] ? RowsIn(steps, step, group, kind) : 0;
            }

            bool isCounted = steps.Counted[group].Contains(step);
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
