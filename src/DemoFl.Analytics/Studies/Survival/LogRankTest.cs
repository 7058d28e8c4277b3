using DemoFl.Tables.Expressions;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>The log-rank test, stratified by site: each site sums observed minus expected events, and their covariance.</summary>
internal static class LogRankTest
{
    public const string Name = "log-rank";

    public static Diagnostic WarningOfUndefined(StudyQuestion question) =>
        StudyCodes.LogRankUndefined.Of(
            "The log-rank test is undefined: some groups are never at risk together at one site. "
                + "To compare between sites, set hazard-ratio"
                + (question.Competing is null ? "." : " in place of competing.")
        );

    public static async Task<TestResult> RunAsync(Study study, SurvivalOutcome outcome, RowExpression by)
    {
        // The last group follows from the others.
        int width = by.Levels.Length - 1;
        var undefined = TestResult.ChiSquared(Name, double.NaN, width);
        if (!await study.InformingSites.AllowLogRankAsync(outcome, by))
        {
            return undefined;
        }

        var sums = new LikelihoodSums(
            width,
            await study.Sums.SumAsync(LikelihoodSums.LengthOf(width), rows => SumsOf(rows, outcome, by).Values)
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

    private static LikelihoodSums SumsOf(StudyRows rows, SurvivalOutcome outcome, RowExpression by)
    {
        var (times, events) = outcome.ValuesOf(rows);
        double[] groups = rows[by];
        int width = by.Levels.Length - 1;
        var sums = new LikelihoodSums(width);
        var atRisk = new double[width];
        var diagonal = new double[width];
        foreach (var (first, end) in SurvivalOutcome.Ties(times))
        {
            double tied = 0,
                n = end;
            for (int row = first; row < end; row++)
            {
                tied += events[row];
                if (groups[row] < width)
                {
                    atRisk[(int)groups[row]]++;
                    sums.Score[(int)groups[row]] += events[row];
                }
            }

            // The events' groups are multivariate hypergeometric.
            double variance = n > 1 ? tied * (n - tied) / (n - 1) : 0;
            LikelihoodSums.AddTo(sums.Score, -tied / n, atRisk);
            LikelihoodSums.AddTo(diagonal, variance / n, atRisk);
            sums.AddOuter(-variance / (n * n), atRisk);
        }

        for (int group = 0; group < width; group++)
        {
            sums.AddOuter(diagonal[group], [.. diagonal.Select((_, other) => other == group ? 1.0 : 0)]);
        }

        return sums;
    }
}
