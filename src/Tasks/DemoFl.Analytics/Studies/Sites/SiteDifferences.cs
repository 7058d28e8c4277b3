namespace DemoFl.Analytics.Studies;

/// <summary>Variables of which a site computes a residual for each row. Each has a mean of about 0 over all sites.</summary>
internal sealed record Residuals(int Count, Func<StudyRows, IEnumerable<double[]>> Of);

/// <summary>
/// Finds confounding by site, which needs sites to differ both in an exposure and in the outcome. Each is tested by the sum of the sites'
/// squared standardised totals of residuals. Only the verdicts are stored: of three sites, each could solve such a sum
/// for the others' means.
/// </summary>
internal static class SiteDifferences
{
    private const double Level = 0.01;

    /// <summary>A bias below this many standard errors lowers an interval's coverage by one point at most.</summary>
    private const double NegligibleBias = 0.3;

    private const int StepsPerDoubling = 16;

    /// <summary>The indices of the exposures that the site may confound. Repeated rows without groups have their own warning.</summary>
    public static async Task<int[]> ConfoundedAsync(Study study, Residuals exposures, Residuals outcomes)
    {
        bool ignoresRepeats = study.Counts.HasRepeats && study.Cohort.Unit is null;
        if (study.Counts.Sites < Math.Max(2, study.MinSites) || exposures.Count == 0 || ignoresRepeats)
        {
            return [];
        }

        int variables = exposures.Count + outcomes.Count;
        double[] pooled = await AskAsync(
            study,
            variables,
            rows => All(rows).Select(values => Observed(rows, values)),
            sums => sums.Select(Rounded)
        );
        double[] verdicts = await AskAsync(
            study,
            variables,
            rows => All(rows).Zip(pooled, (values, of) => Square(rows, values, of)),
            Verdicts
        );
        return [.. Enumerable.Range(0, exposures.Count).Where(i => verdicts[i] == 1)];

        IEnumerable<double[]> All(StudyRows rows) => exposures.Of(rows).Concat(outcomes.Of(rows));

        double Observed(StudyRows rows, double[] values) =>
            UnitsOf(study, rows) is { } units ? SquaresOf(values, Enumerable.Range(0, rows.Count), units) : ColumnMath.Dot(values, values);

        double Square(StudyRows rows, double[] values, double pooledVariance)
        {
            // A small site without events observes almost no variance.
            double variance = Math.Max(Observed(rows, values), pooledVariance * rows.Count / study.Counts.Rows);
            return variance > 0 ? Math.Pow(ColumnMath.Sum(values), 2) / variance : 0;
        }

        IEnumerable<double> Verdicts(double[] statistics)
        {
            int freedom = (int)study.Counts.Sites - 1;
            double ofOutcome = statistics.Skip(exposures.Count).Max();
            foreach (var (i, ofExposure) in statistics.Index())
            {
                // By Cauchy and Schwarz, the root is about the largest bias that such differences can cause.
                bool matters = i < exposures.Count && Math.Sqrt(ofExposure * ofOutcome / study.Counts.Rows) > NegligibleBias;
                bool bothDiffer = IsSignificant(ofExposure, freedom, exposures.Count) && IsSignificant(ofOutcome, freedom, outcomes.Count);
                yield return matters && bothDiffer ? 1 : 0;
            }
        }
    }

    /// <summary>A chi-squared test at 1 %, with Bonferroni's correction for a number of tests.</summary>
    public static bool IsSignificant(double statistic, int freedom, int tests) =>
        TestResult.ChiSquared("", statistic, freedom).P < Level / tests;

    /// <summary>Each row's group of correlated rows; null if rows are independent.</summary>
    public static double[]? UnitsOf(Study study, StudyRows rows) =>
        study.Cohort.Unit is { } unit ? rows[unit] : rows.Persons?.PersonOf.Select(person => (double)person).ToArray();

    /// <summary>The observed variance of the total of some rows' residuals.</summary>
    public static double SquaresOf(double[] residuals, IEnumerable<int> rows, double[]? units)
    {
        if (units is null)
        {
            return rows.Sum(row => residuals[row] * residuals[row]);
        }

        var totals = rows.AggregateBy(row => units[row], 0.0, (sum, row) => sum + residuals[row]);
        return totals.Sum(unit => unit.Value * unit.Value);
    }

    private static async Task<double[]> AskAsync(
        Study study,
        int values,
        Func<StudyRows, IEnumerable<double>> termsOf,
        Func<double[], IEnumerable<double>> redact
    )
    {
        double[] stored = await study.Sums.AskAsync(
            new StudyRound.Reals(values, rows => [.. termsOf(rows)]) { Redact = sums => [.. redact(sums)] }
        );
        return stored.Length == values ? stored : throw new StudyRefusal("a site sent an invalid answer; ask again");
    }

    private static double Rounded(double value) =>
        value > 0 ? Math.Pow(2, Math.Round(StepsPerDoubling * Math.Log2(value)) / StepsPerDoubling) : 0;
}
