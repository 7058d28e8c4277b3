namespace DemoFl.Learning;

/// <summary>The declarations of queries about tables.</summary>
internal static class AnalyticsDeclarations
{
    public static readonly Declaration[] All =
    [
        new("statistics", "statistics", Protection.Release2)
        {
            Title = "Statistics",
            Server = "counts, moments and cross products, with noise on small counts",
            Result = "the summary tables",
            Caveat = "A suppressed cross table can show the server one person's category.",
        },
        new("regression", "regression", Protection.Release2)
        {
            Title = "Regression",
            Server = "each step's exact gradient and X'WX",
            Result = "coefficients and standard errors",
        },
        new("histogram", "histogram", Protection.ByName)
        {
            Title = "Histogram",
            Server = "the exact count of every bin, even of one person",
            Result = "the same counts",
            Caveat = "Two histograms can show who was added.",
        },
    ];
}
