using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>A risk or a difference of risks, with its standard error.</summary>
internal sealed record RiskEstimate(double Value, double Error)
{
    /// <summary>The degrees of freedom of its t distribution, which are finite only after pooling.</summary>
    public double Freedom { get; init; } = double.PositiveInfinity;

    public StudentDistribution Distribution => new(Freedom);
}

/// <summary>The result of <see cref="StandardisedRisks"/>, and its presentation.</summary>
/// <param name="Cox">The method.</param>
/// <param name="Times">The steps of the curves.</param>
/// <param name="ByTime">At each step, one estimate for each of <see cref="EstimandsOf"/>; null after a curve's end.</param>
internal sealed record RiskEstimates(CoxAnalysis Cox, double[] Times, RiskEstimate?[][] ByTime)
{
    private const int PrintedTimes = 5;

    private CovariateSetting[] Settings => Cox.Settings;

    private bool IsIncidence => Cox.Question.Competing is not null;

    /// <summary>Each setting alone, and then each less its reference.</summary>
    public static (int Setting, int? Less)[] EstimandsOf(CovariateSetting[] settings)
    {
        var indices = Enumerable.Range(0, settings.Length);
        var others = indices.Where(i => settings[i].Reference != i);
        var compared = others.Select(i => (i, (int?)settings[i].Reference));
        return [.. indices.Select(i => (i, (int?)null)), .. compared];
    }

    /// <summary>Pools the estimates of several imputations by Rubin's rules.</summary>
    public static RiskEstimates Pool(RiskEstimates[] all, double completeFreedom)
    {
        return all[0] with { ByTime = [.. all[0].ByTime.Select(PooledStep)] };

        RiskEstimate?[] PooledStep(RiskEstimate?[] first, int step)
        {
            return [.. first.Select((_, estimand) => Pooled(step, estimand))];
        }

        RiskEstimate? Pooled(int step, int estimand)
        {
            RiskEstimate[] known = [.. all.Select(own => own.ByTime[step][estimand]).OfType<RiskEstimate>()];
            return known.Length < all.Length ? null : RubinPool.Of(known, completeFreedom);
        }
    }

    public TaskResult AddTo(TaskResult result, Study study)
    {
        var curves = Array.ConvertAll([.. Enumerable.Range(0, Settings.Length)], CurveOf);
        double[] reported = Cox.Times is [] ? FewSteps(curves) : Cox.Times;
        var (risks, printedRisks) = Risks(reported);
        var (differences, printedDifferences) = Differences(reported);
        var steps = Risks(Times[..(curves.Max(curve => curve.Points.Count) - 1)]).ForPrograms;
        string others = Cox.SetsAllCovariates ? "" : ", with their other covariates as observed";
        string method =
            $"Risks were standardised over all rows{others}, each with the baseline hazard of its {Cox.Strata.Name}, "
            + "and their standard errors came from influence functions";
        var plot = new SurvivalPlot(study, Cox.Survival.Time, by: null, curves, Ticks(curves)) { ShowsAtRisk = false };
        var lines = curves.Select((curve, i) => new PlottedCurve(Settings[i].Label, curve, SeriesStyle.Of(i)));
        string figure = IsIncidence ? plot.OfIncidence(cause: null, [.. lines], []) : plot.OfStandardised([.. lines]);
        return result with
        {
            Tables = [.. result.Tables, risks, differences, steps with { Name = "risk-curves", Title = "Risks at every step" }],
            Shown = [.. result.ShownTables, printedRisks, .. differences.Rows.Count > 0 ? [printedDifferences] : (ResultTable[])[]],
            Methods = [.. result.Methods, method],
            FurtherFigures = figure is "" ? [] : [("curves", figure)],
            Notes =
            [
                .. result.Notes,
                $"{method}.",
                $"Risks are given at steps of at least {study.MinRows} events, which keep as many from the steps of earlier curves, so a "
                    + "time that you have set can lie inside one. They end with the shortest follow-up of a site.",
            ],
        };
    }

    private static double[] Ticks(SurvivalCurve[] curves)
    {
        double end = curves.Max(curve => curve.Points[^1].Time);
        return end == 0 ? [0] : [.. NiceBinEdges.Between(0, end, 4).Where(tick => tick <= end)];
    }

    private double[] FewSteps(SurvivalCurve[] curves)
    {
        int steps = curves.Min(curve => curve.Points.Count) - 1;
        int stride = Math.Max(1, steps / PrintedTimes);
        return [.. Times.Take(steps).Where((_, step) => (steps - 1 - step) % stride == 0)];
    }

    /// <summary>The survival, or under competing risks the cumulative incidence.</summary>
    private SurvivalCurve CurveOf(int setting)
    {
        var known = ByTime.Select(estimates => estimates[setting]).TakeWhile(risk => risk is not null);
        var points = Times.Zip(known, (time, risk) => PointOf(time, risk!));
        return new SurvivalCurve([PointOf(0, new RiskEstimate(0, 0)), .. points], totalWeight: 1);
    }

    /// <summary>A point's limits take the normal quantile, so its error is widened by as much as that of t is larger.</summary>
    private SurvivalPoint PointOf(double time, RiskEstimate risk)
    {
        double widening = double.IsFinite(risk.Freedom) ? risk.Distribution.Bound(0.05) / Inference.Z : 1;
        return new(time, AtRisk: 0, default, IsIncidence ? risk.Value : 1 - risk.Value, widening * risk.Error);
    }

    private RiskEstimate? At(double time, int estimand) =>
        Rounding.Search(Times, time, TimeGrid.Error) is >= 0 and int step ? ByTime[step][estimand] : null;

    private string[] Unavailable(double time)
    {
        int last = Array.FindLastIndex(ByTime, risks => Array.Exists(risks, risk => risk is not null));
        bool isInside = last >= 0 && Times[last] > time;
        return [isInside && Rounding.Search(Times, time, TimeGrid.Error) < 0 ? "inside a step" : "after the curve's end", "", ""];
    }

    private (ResultTable ForPrograms, ResultTable Printed) Risks(double[] times)
    {
        List<object?[]> rows = [];
        List<object?[]> printed = [];
        foreach (var (index, setting) in Settings.Index())
        {
            foreach (double time in times)
            {
                var risk = At(time, index);
                var point = risk is null ? null : PointOf(time, risk);
                double? low = IsIncidence ? point?.Low : 1 - point?.High;
                double? high = IsIncidence ? point?.High : 1 - point?.Low;
                string[] cells = risk is null
                    ? Unavailable(time)
                    : [$"{risk.Value:0.000}", $"{risk.Error:0.0000}", $"{low:0.000} to {high:0.000}"];
                rows.Add([setting.Label, time, risk?.Value, risk?.Error, low, high]);
                printed.Add([setting.Label, time, .. cells]);
            }
        }

        string[] columns = ["at", "time", "risk", "std. error"];
        var table = new ResultTable("risks", "Standardised risks", [.. columns, "low", "high"], rows);
        return (table, table with { Columns = [.. columns, "95 % CI"], Rows = printed });
    }

    private (ResultTable ForPrograms, ResultTable Printed) Differences(double[] times)
    {
        List<object?[]> rows = [];
        List<object?[]> printed = [];
        foreach (var (index, (setting, less)) in EstimandsOf(Settings).Index().Skip(Settings.Length))
        {
            foreach (double time in times)
            {
                object?[] names = [Settings[setting].Label, Settings[less!.Value].Label, time];
                var c = At(time, index) is { } known ? Coefficient.Of("", known.Value, known.Error, known.Distribution) : null;
                string[] cells = c is null
                    ? Unavailable(time)
                    : [$"{c.Value:0.000}", $"{c.Low:0.000} to {c.High:0.000}", TestResult.TextOf(c.Probability)];
                rows.Add([.. names, c?.Value, c?.Error, c?.Low, c?.High, c?.Probability]);
                printed.Add([.. names, .. cells]);
            }
        }

        string[] columns = ["at", "against", "time", "difference"];
        var table = new ResultTable("risk-differences", "Risk differences", [.. columns, "std. error", "low", "high", "p"], rows);
        return (table, table with { Columns = [.. columns, "95 % CI", "p"], Rows = printed });
    }
}
