using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Warns if sites differ in their risks, and also in their groups or their follow-up. Pooled curves then compare sites, or describe
/// only some of them at later times. The residuals are martingale residuals on the curves' grid.
/// </summary>
/// <param name="study">The question.</param>
/// <param name="outcome">The times, and the events of any cause.</param>
/// <param name="by">The groups; null for one.</param>
/// <param name="curves">Each group's curve.</param>
/// <param name="horizon">The last time that is of interest.</param>
internal sealed class CurveConfounding(Study study, SurvivalOutcome outcome, RowExpression? by, SurvivalCurve[] curves, double horizon)
{
    private RowExpression Weight => study.Weighting?.Weight ?? RowExpression.One;

    /// <param name="causes">Each kind of event, with its curves of survival or of cumulative incidence.</param>
    public async Task WarnAsync(params (RowExpression Event, SurvivalCurve[] Curves)[] causes)
    {
        // The second of two groups mirrors the first.
        int groups = curves.Length > 2 ? curves.Length : curves.Length - 1;
        var censoring = study.SiteVariables.Define("residual of censoring", OfCensoring);
        var events = Array.ConvertAll(causes, cause =>
            study.SiteVariables.Define("residual of events", rows => OfEvents(rows, cause.Event, cause.Curves))
        );
        var exposures = new Residuals(groups + 1, OfGroupsAndCensoring);
        var outcomes = new Residuals(events.Length, rows => events.Select(residual => rows[residual]));
        int[] found = await SiteDifferences.ConfoundedAsync(study, exposures, outcomes);
        if (Array.Exists(found, exposure => exposure < groups))
        {
            study.Diagnostics.Add(
                StudyCodes.ConfoundedBySite.Of(
                    $"The sites differ both in '{by!.Name}' and in their risks, so the site can confound the comparison. "
                        + "If sites have both groups, use the task cox, or a propensity model with strata(site)."
                )
            );
        }

        if (found.Contains(groups))
        {
            study.Diagnostics.Add(
                StudyCodes.FollowUpDiffers.Of(
                    "The sites differ both in their follow-up and in their risks, so later parts of a curve lean towards the sites that "
                        + "follow patients longest. Set times to those that all sites reach."
                )
            );
        }

        IEnumerable<double[]> OfGroupsAndCensoring(StudyRows rows)
        {
            var ofGroups = Enumerable.Range(0, groups).Select(group => OfGroup(rows, group));
            return ofGroups.Append(rows[censoring]);
        }
    }

    private double[] OfGroup(StudyRows rows, int group)
    {
        double share = curves[group].TotalWeight / curves.Sum(curve => curve.TotalWeight);
        var residuals = rows[by!].Select(own => (own == group ? 1 : 0) - share);
        return [.. residuals.Zip(rows[Weight], (residual, weight) => weight * residual)];
    }

    /// <summary>Censoring at a curve's last time changes no estimate, and is left out.</summary>
    private double[] OfCensoring(StudyRows rows)
    {
        double[] events = rows[outcome.Event];
        return Martingale(rows, Hazard, (row, hazard, _) => events[row] == 0 ? 1 - hazard : 0, skipsEnd: true);

        double Hazard(int group, int interval)
        {
            var point = curves[group].Points[interval];
            long withoutEvent = point.AtRisk + point.Exits.CensoredBefore - point.Exits.EventsAtEnd;
            return (double)(point.Exits.CensoredBefore + point.Exits.CensoredAtEnd) / Math.Max(1, withoutEvent);
        }
    }

    private double[] OfEvents(StudyRows rows, RowExpression cause, SurvivalCurve[] estimates)
    {
        double[] any = rows[outcome.Event];
        double[] own = rows[cause];
        double[] residuals = Martingale(rows, Hazard, AtExit, skipsEnd: false);
        return [.. residuals.Zip(rows[Weight], (residual, weight) => residual * weight)];

        double AtExit(int row, double hazard, bool isInside) => own[row] - (isInside && any[row] == 0 ? hazard / 2 : hazard);

        double Hazard(int group, int interval) =>
            Math.Abs(estimates[group].Points[interval].Survival - estimates[group].Before(interval)) / curves[group].Before(interval);
    }

    /// <summary>Each row's residual in the interval of its exit, less the hazards of the earlier intervals.</summary>
    private double[] Martingale(StudyRows rows, Func<int, int, double> hazardOf, Func<int, double, bool, double> atExit, bool skipsEnd)
    {
        double[] times = outcome.ValuesOf(rows).Times;
        double[] groups = by is null ? new double[rows.Count] : rows[by];
        double[] residuals = new double[rows.Count];
        foreach (var (group, curve) in curves.Index())
        {
            var toHorizon = curve.Points.Select(point => point.Time).Where(time => time <= horizon);
            double[] edges = [.. toHorizon.SkipLast(skipsEnd ? 1 : 0)];
            int interval = curve.FirstInterval;
            double cumulative = 0;

            // Rows are sorted by descending time.
            for (int row = rows.Count - 1; row >= 0; row--)
            {
                if (groups[row] != group)
                {
                    continue;
                }

                for (; interval < edges.Length && IsBefore(edges[interval], times[row]); interval++)
                {
                    cumulative += hazardOf(group, interval);
                }

                double last = interval < edges.Length ? atExit(row, hazardOf(group, interval), IsBefore(times[row], edges[interval])) : 0;
                residuals[row] = last - cumulative;
            }
        }

        return residuals;
    }

    private static bool IsBefore(double time, double other) => time < other && !Rounding.AreEqual(time, other, TiedTimes.Tolerance);
}
