using DemoFl.Protocol;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The area under a survival curve up to a horizon, with its standard error.</summary>
internal sealed record RestrictedMean(double Value, double Error)
{
    /// <summary>Null if the curve ends before the horizon.</summary>
    /// <param name="curve">A curve on a grid that holds all times, from 0.</param>
    /// <param name="horizon">The end of the area.</param>
    /// <param name="isWeighted">Whether the error comes from the infinitesimal jackknife, and not from Greenwood's sum.</param>
    public static RestrictedMean? Of(SurvivalCurve curve, double horizon, bool isWeighted)
    {
        if (curve.At(horizon) is null)
        {
            return null;
        }

        // Each point's area from its time on.
        var points = curve.Points.FindAll(point => point.Time < horizon);
        double[] areas = new double[points.Count + 1];
        for (int i = points.Count - 1; i >= 0; i--)
        {
            double next = i + 1 < points.Count ? points[i + 1].Time : horizon;
            areas[i] = areas[i + 1] + (points[i].Survival * (next - points[i].Time));
        }

        double variance = isWeighted ? JackknifeVariance(curve.Weights, areas[..^1]) : points.Zip(areas, GreenwoodTerm).Sum();
        return new RestrictedMean(areas[0], Math.Sqrt(variance));
    }

    /// <summary>Adds each group's mean, and its difference from that of the first.</summary>
    public static TaskResult AddTo(TaskResult result, Study study, RowExpression? by, double horizon, RestrictedMean?[] means)
    {
        List<object?[]> rows = [];
        List<object?[]> printed = [];
        foreach (var (group, mean) in means.Index())
        {
            Add(by?.Levels[group] ?? "all", LabelOf(group), mean, isTested: false);
        }

        foreach (var (group, mean) in means.Index().Skip(1))
        {
            var difference = mean is null || means[0] is not { } first ? null : mean.Less(first);
            Add($"{by!.Levels[group]} - {by.Levels[0]}", $"{LabelOf(group)} - {LabelOf(0)}", difference, isTested: true);
        }

        string until = ResultTable.TextOf(horizon);
        string[] columns = ["group", "mean", "std. error"];
        var table = new ResultTable("rmean", $"Restricted mean survival time, up to {until}", [.. columns, "low", "high", "p"], rows);
        if (means.Contains(null))
        {
            string needed = study.Analysis.PoolsSteps ? "the time of a step that every curve has" : "a time before the first curve ends";
            study.Diagnostics.Add(StudyCodes.RmeanUnavailable.Of($"A curve has no restricted mean up to {until}. Set rmean to {needed}."));
        }

        return result with
        {
            Tables = [.. result.Tables, table],
            Shown = [.. result.ShownTables, table with { Columns = [.. columns, "95 % CI", "p"], Rows = printed }],
            Methods = [.. result.Methods, $"The restricted mean survival time was the area under each curve up to {until}"],
        };

        string LabelOf(int group) => by is null ? "all" : study.Labels.Of(by, group);

        void Add(string name, string label, RestrictedMean? mean, bool isTested)
        {
            var c = mean is null ? null : Coefficient.Of(name, mean.Value, mean.Error, StudentDistribution.Normal);
            rows.Add([name, c?.Value, c?.Error, c?.Low, c?.High, isTested ? c?.Probability : null]);
            string interval = c is null ? "" : $"{NumberText.Of(c.Low)} to {NumberText.Of(c.High)}";
            string[] cells = c is null ? ["unavailable", ""] : [NumberText.Of(c.Value), NumberText.Of(c.Error)];
            printed.Add([label, .. cells, interval, isTested && c is not null ? TestResult.TextOf(c.Probability) : ""]);
        }
    }

    private static double GreenwoodTerm(SurvivalPoint point, double area)
    {
        double events = point.Exits.EventsAtEnd;
        return events == 0 || area == 0 ? 0 : area * area * events / (point.AtRisk * (point.AtRisk - events));
    }

    private static double JackknifeVariance(ExitWeights[] intervals, double[] areas)
    {
        double atRisk = intervals.Sum(interval => interval.Sums.Sum());
        double influence = 0;
        double variance = 0;
        foreach (var (area, (sums, squares)) in areas.Zip(intervals))
        {
            double events = sums[ExitWeights.EventsAtEnd];
            double jump = area == 0 ? 0 : area / (atRisk - events);
            influence += jump * events / atRisk;
            variance += squares[ExitWeights.CensoredAtEnd] * influence * influence;
            variance += squares[ExitWeights.EventsAtEnd] * Math.Pow(influence - jump, 2);
            atRisk -= sums.Sum();
        }

        return variance + (intervals.Skip(areas.Length).Sum(interval => interval.Squares.Sum()) * influence * influence);
    }

    private RestrictedMean Less(RestrictedMean other) => new(Value - other.Value, double.Hypot(Error, other.Error));
}
