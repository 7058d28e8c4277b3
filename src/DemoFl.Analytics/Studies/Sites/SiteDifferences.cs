namespace DemoFl.Analytics.Studies;

/// <summary>Variables of which a site computes a residual for each row. Each has a mean of about 0 over all sites.</summary>
internal sealed record Residuals(int Count, Func<StudyRows, IEnumerable<double[]>> Of);

/// <summary>
/// Finds confounding by site, which needs sites to differ both in an exposure and in the outcome. Each is tested by the sum of the sites'
/// squared standardised totals of residuals. All sites add to it, and only rounded sums are stored.
/// </summary>
internal static class SiteDifferences
{
    private const double Level = 0.01;

    /// <summary>A bias below this many standard errors lowers an interval's coverage by one point at most.</summary>
    private const double NegligibleBias = 0.3;

    private const int StepsPerDoubling = 16;

    /// <summary>The indices of the exposures that the site may confound. Repeated rows without groups have a warning of their own.</summary>
    public static async Task<int[]> ConfoundedAsync(Study study, Residuals exposures, Residuals outcomes)
    {
        bool ignoresRepeats = study.HasRepeats && study.Cohort.Unit is null;
        if (!study.ChecksSites || study.Sites < Math.Max(2, study.MinSites) || exposures.Count == 0 || ignoresRepeats)
        {
            return [];
        }

        double[] ofExposures = await StatisticsAsync(study, exposures);
        double ofOutcome = ofExposures.Max() > 0 ? (await StatisticsAsync(study, outcomes)).Max() : 0;

        // By Cauchy and Schwarz, the root is about the largest bias that such differences can cause.
        return [.. Enumerable.Range(0, exposures.Count).Where(i => Math.Sqrt(ofExposures[i] * ofOutcome / study.Rows) > NegligibleBias)];
    }

    /// <summary>A chi-squared test at 1 %, with Bonferroni's correction for a number of tests.</summary>
    public static bool IsSignificant(double statistic, int freedom, int tests) =>
        TestResult.ChiSquared("", statistic, freedom).P < Level / tests;

    /// <summary>Each row's group of correlated rows; null if rows are independent.</summary>
    public static double[]? UnitsOf(Study study, StudyRows rows) =>
        study.Cohort.Unit is { } unit ? rows[unit] : rows.Persons?.PersonOf.Select(person => (double)person).ToArray();

    /// <summary>The observed variance of the total of some rows' residuals.</summary>
    public static double SquaresOf(double[] residuals, IEnumerable<int> rows, double[]? units) =>
        units is null
            ? rows.Sum(row => residuals[row] * residuals[row])
            : rows.AggregateBy(row => units[row], 0.0, (sum, row) => sum + residuals[row]).Sum(unit => unit.Value * unit.Value);

    /// <summary>Each variable's chi-squared statistic, or 0 if chance explains it.</summary>
    private static async Task<double[]> StatisticsAsync(Study study, Residuals residuals)
    {
        double[] pooled = await AskAsync(1, (rows, values, _) => [Observed(rows, values)], sums => sums[0]);
        return await AskAsync(3, Terms, Statistic);

        double Observed(StudyRows rows, double[] values) => SquaresOf(values, Enumerable.Range(0, rows.Count), UnitsOf(study, rows));

        double[] Terms(StudyRows rows, double[] values, int variable)
        {
            // A small site without events observes almost no variance.
            double variance = Math.Max(Observed(rows, values), pooled[variable] * rows.Count / study.Rows);
            double total = values.Sum();
            return [variance > 0 ? total * total / variance : 0, total, variance];
        }

        double Statistic(double[] sums)
        {
            double statistic = sums[0] - (sums[1] * sums[1] / sums[2]);
            return IsSignificant(statistic, (int)study.Sites - 1, residuals.Count) ? statistic : 0;
        }

        async Task<double[]> AskAsync(int width, Func<StudyRows, double[], int, double[]> termsOf, Func<double[], double> reduce)
        {
            var round = new StudyRound.Reals(width * residuals.Count, rows =>
                [.. residuals.Of(rows).SelectMany((values, variable) => termsOf(rows, values, variable))]
            )
            {
                Redact = sums => [.. sums.Chunk(width).Select(reduce).Select(Rounded)],
            };
            double[] stored = await study.AskAsync(round);
            return stored.Length == residuals.Count ? stored : throw new StudyRefusal("a site sent an invalid answer; ask again");
        }
    }

    private static double Rounded(double value) =>
        value > 0 ? Math.Pow(2, Math.Round(StepsPerDoubling * Math.Log2(value)) / StepsPerDoubling) : 0;
}
