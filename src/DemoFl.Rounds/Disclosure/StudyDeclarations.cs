namespace DemoFl.Learning;

/// <summary>The declarations of questions about a cohort, each at levels audited and strict.</summary>
internal static class StudyDeclarations
{
    private const string Forgery = "A server that forges coefficients can learn about single rows.";

    private const string Sizes = "the numbers of rows used and left out, and of sites with rows";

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
            "totals and moments, and gradients and X'WX at each step",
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
            "scores and information at each step, but no risk set",
            "coefficients, standard errors and tests",
            Forgery
        ),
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
                Server = $"noisy cell sizes, then exact {sums}; also {Sizes}",
                Result = result,
                Caveat = strictCaveat,
            },
        ];
}
