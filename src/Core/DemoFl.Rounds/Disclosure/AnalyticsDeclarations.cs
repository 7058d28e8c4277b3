namespace DemoFl.Rounds;

/// <summary>The declarations of queries about tables.</summary>
internal static class AnalyticsDeclarations
{
    /// <summary>The caveat of every task at level audited.</summary>
    public const string Differencing =
        "Two answers over different rows or sites can show one person's or one site's numbers. Your log flags such pairs, but allows them.";

    /// <summary>The part of a query's sums that is about persons.</summary>
    public const string Persons = "the numbers of persons and of sites whose tables repeat any";

    public static readonly Declaration[] All =
    [
        new("statistics-audited", "statistics", Protection.Audited)
        {
            Title = "Statistics",
            Server = $"exact counts, moments, cross products and numbers of sites with values, but stores no small cell; also {Persons}",
            Parties = "the same without small cells",
            Result = "the summary tables, with noise on suppressed cells",
            Caveat = Differencing,
        },
        new("statistics-strict", "statistics", Protection.Strict)
        {
            Title = "Statistics",
            Server =
                "noisy counts and numbers of sites with values, then exact counts, moments and cross products of large cells; "
                + $"also {Persons}",
            Result = "the summary tables",
            Caveat = "Numbers of missing values are exact, and an extreme outlier shows in the standard deviation.",
        },
        new("statistics-dp", "statistics", Protection.Dp)
        {
            Title = "Statistics",
            Server = "noisy counts and sums on a public grid",
            Result = "the summary tables, with noise",
        },
        new("regression-audited", "regression", Protection.Audited)
        {
            Title = "Regression",
            Server = $"exact category counts, the number of sites with rows, and each step's gradient and X'WX; also {Persons}",
            Parties = "the same without small counts",
            Result = "coefficients and standard errors",
            Caveat = Differencing,
        },
        new("regression-strict", "regression", Protection.Strict)
        {
            Title = "Regression",
            Server = $"noisy category counts, then the number of sites with rows and each step's exact gradient and X'WX; also {Persons}",
            Result = "coefficients, standard errors and the number of rows used",
            Caveat = "X'WX shows how often two frequent categories occur together, and an extreme outlier.",
        },
        new("histogram", "histogram", Protection.ByName)
        {
            ShowsSingleRows = true,
            Title = "Histogram",
            Server = "the exact count of every bin, even of one person",
            Parties = "the result",
            Result = "exact counts, with bins below ten rows merged except in a local run",
            Caveat = "Two histograms can show who was added, and those with other edges the few rows in between.",
        },
        new("histogram-audited", "histogram", Protection.Audited)
        {
            Title = "Histogram",
            Server = $"the exact count of every bin, but stores no small one; the number of sites with values; also {Persons}",
            Parties = "the result",
            Result = "exact counts, with small bins merged",
            Caveat = Differencing,
        },
        new("histogram-dp", "histogram", Protection.Dp)
        {
            Title = "Histogram",
            Server = "noisy counts on a public grid",
            Result = "the same counts",
        },
    ];
}
