namespace DemoFl.Rounds;

/// <summary>The declarations of the rounds before and after training on tables.</summary>
internal static class PreparationDeclarations
{
    public static readonly Declaration[] All =
    [
        new("preparation-audited", Declarations.Training, Protection.Audited)
        {
            Title = "Preparation of tables",
            Server =
                "each column's exact count, mean and standard deviation, its number of sites, and its non-zero values up to ten a site",
            Parties = "the result",
            Result = "the means and standard deviations of columns with ten non-zero values",
            Caveat = AnalyticsDeclarations.Differencing,
            Standardizes = true,
        },
        new("preparation-strict", Declarations.Training, Protection.Strict)
        {
            Title = "Preparation of tables",
            Server =
                "each column's count, mean and standard deviation over the sites with enough values, noisy after small changes; the number "
                + "of such sites; noisy counts of the other values by magnitude; and each category's noisy count, whether any one site "
                + "has enough persons in it, and whether its column has missing values; the number of persons in each class of the "
                + "target; and about the highest min-rows of the owners",
            Result = "the means and standard deviations, and which categories are rare or empty",
            Caveat = "An extreme outlier shows in them.",
            Standardizes = true,
        },
        new("filling", Declarations.Training, Protection.Training)
        {
            Title = "Imputation",
            Server = "noisy counts of the imputed columns, by category or bin",
            Result = "their modes and approximate medians",
            Standardizes = true,
        },
        new("evaluation", Declarations.Training, Protection.Training)
        {
            Title = "Evaluation on held-out rows",
            Server =
                "the row count, the total loss and error, the mean of the owners' AUCs, the target's mean and variance, the last class's "
                + "predicted and observed totals, a noisy confusion matrix, and the numbers of sites with rows and with an AUC",
            Result = "the metrics",
        },
    ];
}
