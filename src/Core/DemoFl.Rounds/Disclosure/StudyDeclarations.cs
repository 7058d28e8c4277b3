namespace DemoFl.Rounds;

/// <summary>The declarations of questions about a cohort, each at levels audited and strict, and of plans that join several.</summary>
internal static class StudyDeclarations
{
    private const string ForgeryCaveat = "A server that forges coefficients can learn about single rows.";

    /// <summary>The result of a regression or Cox model.</summary>
    private const string ModelResult =
        "coefficients, tests, the mean and standard deviation of a scaled variable, and the covariance matrix, which counts the rows "
        + "that two categories share (at level strict, only if they are enough); with imputations, the number of imputed values; "
        + BySite;

    /// <summary>The counts that the server sees in every question.</summary>
    private const string CohortCounts =
        "the numbers of rows used and left out, of those without follow-up, "
        + "of persons in all and after each condition of a filter (with noise at level strict; it does not store small steps), "
        + "of used and incomplete rows by outcome and group, "
        + "of sites with rows, and of those that inform each comparison; "
        + AnalyticsDeclarations.Persons;

    /// <summary>The same, with the further sums of the tasks that take propensity weights.</summary>
    private const string CommonSums =
        $"{CohortCounts}, and the sums of a propensity model and of its balance within sites, if there is one";

    public const string BySite = "with by-site and every owner's consent, also each site's own figures";

    private const string Flow = "with a filter, the numbers of persons in all and of those whom its conditions remove";

    private const string OfImputation =
        "with imputations, these sums for each and for the imputation models, and the counts, cross products and means of the sites' "
        + "quantiles of the rows that have each column, of which it stores only the quantiles, the moments and the coefficients";

    private const string SiteTests = "sums of squares that test whether sites differ";

    public static readonly Declaration[] All =
    [
        .. AtBothLevels(
            subject: "table-one",
            task: "table-one",
            title: "Table 1",
            sums: "counts and moments by group, and numbers of sites with values; the numbers of values between points of a grid, "
                + "which it does not store (with noise at level strict)",
            result: $"the table, whose quartiles can be single persons' values (at level strict, only from noisy counts); {BySite}",
            strictCaveat: "An extreme outlier shows in the standard deviation."
        ),
        .. AtBothLevels(
            subject: "glm",
            task: "regression",
            title: "Regression by formula",
            sums: "totals and moments, gradients and weighted cross products of the columns at each step, "
                + $"{SiteTests}, and for strata or groups their number, sizes and heterogeneity; sums of residuals for a dispersion; "
                + OfImputation,
            result: ModelResult,
            strictCaveat: ForgeryCaveat
        ),
        .. AtBothLevels(
            subject: "survival",
            task: "survival",
            title: "Survival curves",
            sums: "events and censored rows per interval, with competing risks for each cause, any entries, "
                + $"{SiteTests}, and log-rank sums",
            result: "any restricted means, the curves and numbers at risk",
            strictCaveat: "Intervals are merged to enough events, but the number of censored rows in one can be small."
        ),
        .. AtBothLevels(
            subject: "cox",
            task: "cox",
            title: "Cox regression",
            sums: "scores and information at each step, also weighted by time or by period, and the number and heterogeneity of strata, "
                + "but no risk set; for risks, the events and censored rows per interval and the sums of the rows' influences, which it "
                + $"does not store; {OfImputation}",
            result: $"any risks, as means over all sites at steps of at least m events; {ModelResult}",
            strictCaveat: ForgeryCaveat
        ),
        new("validate-audited", "validate", Protection.Audited)
        {
            Title = "Validation",
            Server =
                "exact cell sizes and the numbers of scores below points of a grid, which it does not store; a histogram of the scores "
                + "without outcomes, in bins of at least m persons; outcomes and predictions in up to ten groups; sums of ranks, of their "
                + "squares, of pairs and of errors, and those of the calibration fits; "
                + $"in a cross-validation, the sums of a regression for each fold; also {CohortCounts}",
            Parties = "the same without what the server does not store; each also computes its own figures",
            Result =
                "the pooled measures, outcomes and predictions in up to ten groups by score, and a cross-validated formula's fit; "
                + "a score or model that is made to single out a row can reveal that row's outcome; "
                + $"{BySite}; {Flow}",
            Caveat = AnalyticsDeclarations.Differencing,
        },
        new("study", "study", Protection.Approved)
        {
            Title = "Study plan",
            Server = "for each question of the plan, as much as at level audited; and which site failed to answer one",
            Parties = "the same without the cell sizes, also for questions that leave their site out",
            Result = $"each question's result, as at level audited; {BySite}",
            Caveat =
                "Questions that differ by a few rows or by one site reveal those rows or that site's figures. "
                + $"Each owner is shown such differences before approving. {ForgeryCaveat}",
        },
    ];

    /// <summary>A question's declarations at levels audited and strict.</summary>
    /// <param name="subject">Its name in round requests, without the level.</param>
    /// <param name="task">The name by which owners allow it.</param>
    /// <param name="title">Its name for people.</param>
    /// <param name="sums">The exact sums that the server sees, beyond those of every question.</param>
    /// <param name="result">The figures that the analyst gets.</param>
    /// <param name="strictCaveat">The risk that remains at level strict.</param>
    private static Declaration[] AtBothLevels(string subject, string task, string title, string sums, string result, string strictCaveat)
    {
        const string SingleEvents = "down to single events unless the steps are pooled, as a project's are by default";
        string ofClusters = task is "regression" or "cox" ? "; with clusters, how many sites have a person with very many rows" : "";
        return
        [
            new($"{subject}-audited", task, Protection.Audited)
            {
                Title = title,
                Server = $"exact cell sizes, which it does not store, then exact {sums}; also {CommonSums}",
                Parties = "the same without the cell sizes, but whether a merged category has a frequent part",
                Result = (task == "survival" ? $"{result}, {SingleEvents}" : result) + $"; {Flow}",
                Caveat = AnalyticsDeclarations.Differencing,
            },
            new($"{subject}-strict", task, Protection.Strict)
            {
                Title = title,
                Server =
                    "noisy cell sizes, what the linear test needs (counts of differing rows up to m, at times X'X), then "
                    + $"exact {sums}; also {CommonSums}{ofClusters}",
                Result = $"{result}; {Flow}, with noise",
                Caveat = strictCaveat,
            },
        ];
    }
}
