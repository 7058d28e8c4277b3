namespace DemoFl.Learning;

/// <summary>The declarations of questions about a cohort, each at levels audited and strict, and of plans that join several.</summary>
internal static class StudyDeclarations
{
    private const string Forgery = "A server that forges coefficients can learn about single rows.";

    private const string Sizes =
        "the numbers of rows used and left out, and of sites with rows, and the sums of a propensity model if there is one";

    public static readonly Declaration[] All =
    [
        .. Both(
            "table-one",
            "table-one",
            "Table 1",
            "counts and moments by group",
            "the table, with quartiles on a public grid",
            "An extreme outlier shows in the standard deviation."
        ),
        .. Both(
            "glm",
            "regression",
            "Regression by formula",
            "totals and moments, gradients and X'WX at each step, and for strata or groups their number, sizes and heterogeneity",
            "coefficients, standard errors and tests",
            Forgery
        ),
        .. Both(
            "survival",
            "survival",
            "Survival curves",
            "events and censored rows per interval, and log-rank sums",
            "the curves and numbers at risk",
            "Intervals are merged to enough events, but the number of censored rows in one can be small."
        ),
        .. Both(
            "cox",
            "cox",
            "Cox regression",
            "scores and information at each step, also weighted by time, and the number and heterogeneity of strata, but no risk set",
            "coefficients, standard errors and tests",
            Forgery
        ),
        new("study", "study", Protection.Approved)
        {
            Title = "Study plan",
            Server = "for each question of the plan, as much as at level audited; and which site failed to answer one",
            Parties = "the same without the cell sizes, also for questions that leave their site out",
            Result = "each question's result, as at level audited",
            Caveat =
                "Questions that differ by a few rows or by one site reveal those rows or that site's figures. "
                + $"Each owner is shown such differences before approving. {Forgery}",
        },
    ];

    private static Declaration[] Both(string subject, string task, string title, string sums, string result, string strictCaveat) =>
        [
            new($"{subject}-audited", task, Protection.Audited)
            {
                Title = title,
                Server = $"exact cell sizes, which it does not store, then exact {sums}; also {Sizes}",
                Parties = "the same without the cell sizes",
                Result = task == "survival" ? $"{result}, down to single events" : result,
                Caveat = AnalyticsDeclarations.Differencing,
            },
            new($"{subject}-strict", task, Protection.Strict)
            {
                Title = title,
                Server =
                    "noisy cell sizes, what the linear test needs (counts of differing rows up to m, at times X'X), then "
                    + $"exact {sums}; also {Sizes}",
                Result = result,
                Caveat = strictCaveat,
            },
        ];
}
