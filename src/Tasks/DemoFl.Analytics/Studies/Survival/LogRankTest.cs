using DemoFl.Tables.Expressions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>The log-rank test within sites and any further strata: sites sum observed minus expected events, and their covariance.</summary>
internal static class LogRankTest
{
    public const string Name = "log-rank";

    public static Diagnostic WarningOfUndefined(StudyQuestion question) =>
        StudyCodes.LogRankUndefined.Of(
            "The log-rank test is undefined: some groups are never at risk together at one site. "
                + "To compare between sites, set hazard-ratio"
                + (question.Competing is null ? "." : " in place of competing.")
        );

    /// <summary>The words "stratified by" with the question's strata.</summary>
    public static string StratificationOf(Study study) => $"stratified by {StrataOf(study).Name}";

    public static async Task<TestResult> RunAsync(Study study, SurvivalOutcome outcome, RowExpression by)
    {
        var strata = StrataOf(study);

        // The last group follows from the others.
        int width = by.Levels.Length - 1;
        var undefined = TestResult.ChiSquared(Name, double.NaN, width);
        if (!await study.InformingSites.AllowLogRankAsync(outcome, by, strata))
        {
            return undefined;
        }

        var sums = new LikelihoodSums(
            width,
            await study.Sums.SumAsync(LikelihoodSums.LengthOf(width), rows => SumsOf(rows, outcome, by, strata).Values)
        );
        var difference = CreateVector.Dense(sums.Score.ToArray());
        var covariance = CreateMatrix.DenseOfRowArrays(sums.Information);
        if (covariance.Evd().EigenValues.Min(value => value.Real) < 1e-8)
        {
            study.Diagnostics.Add(WarningOfUndefined(study.State.Question));
            return undefined;
        }

        return TestResult.ChiSquared(Name, difference * covariance.Solve(difference), width);
    }

    private static SiteStrata StrataOf(Study study) => ((SurvivalAnalysis)study.Analysis).TestStrata;

    private static LikelihoodSums SumsOf(StudyRows rows, SurvivalOutcome outcome, RowExpression by, SiteStrata strata)
    {
        int width = by.Levels.Length - 1;
        var sums = new LikelihoodSums(width);
        foreach (var (stratum, sets) in outcome.RiskSetsOf(rows, strata))
        {
            double[] groups = stratum is null ? rows[by] : ColumnMath.Gather(rows[by], stratum);
            double[][] members = new double[by.Levels.Length][];
            for (int level = 0; level < members.Length; level++)
            {
                members[level] = Array.ConvertAll(groups, group => group == level ? 1.0 : 0);
            }

            double[][] atRisk = Array.ConvertAll(members, sets.TotalsOf);
            for (int set = 0; set < sets.Count; set++)
            {
                var (first, end) = sets.Joining(set);
                var joining = first..end;
                double[] events = Array.ConvertAll(members, own => ColumnMath.Dot(sets.Events.AsSpan(joining), own.AsSpan(joining)));
                AddTime(sums, events, Array.ConvertAll(atRisk, own => own[set]));
            }
        }

        return sums;
    }

    /// <summary>The groups of one time's events are multivariate hypergeometric.</summary>
    private static void AddTime(LikelihoodSums sums, double[] events, double[] atRisk)
    {
        double tied = events.Sum();
        double n = atRisk.Sum();
        double variance = n > 1 ? tied * (n - tied) / (n - 1) : 0;
        int width = atRisk.Length - 1;
        sums.AddOuter(-variance / (n * n), atRisk.AsSpan(0, width));
        for (int group = 0; group < width; group++)
        {
            sums.Score[group] += events[group] - (tied * atRisk[group] / n);
            sums.AddToDiagonal(group, variance * atRisk[group] / n);
        }
    }
}
