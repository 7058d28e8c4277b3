namespace DemoFl.Measurements.Bench.Tables;

/// <summary>A dataset split among owners in different file formats, with a held-out test set.</summary>
/// <param name="Name">The dataset's name.</param>
/// <param name="Subfolder">Its folder under the data root.</param>
/// <param name="Files">One file per owner.</param>
/// <param name="Target">The target column.</param>
/// <param name="LeftOut">A column that would leak the target.</param>
/// <param name="Pooled">AUC or RMSE of a scikit-learn linear model on the pooled data.</param>
internal sealed record OwnersTables(string Name, string Subfolder, string[] Files, string Target, string? LeftOut, double Pooled)
{
    public static readonly OwnersTables[] All =
    [
        new("heart", "heart", ["cleveland.csv", "hungarian.csv", "switzerland.txt", "long-beach.csv"], "disease", null, 0.8919)
        {
            Codes = ("restecg", ["0", "1", "2"]),
            MissingZeros = ["trestbps", "chol"],
        },
        new(
            "churn",
            "churn",
            ["operator-1.csv", "operator-2.csv", "operator-3.xlsx", "operator-4.tsv", "operator-5.csv.gz"],
            "Churn",
            null,
            0.8584
        ),
        new(
            "churn-by-contract",
            "churn",
            ["by-contract/monthly.csv", "by-contract/one-year.csv", "by-contract/two-year.csv"],
            "Churn",
            null,
            0.8584
        ),
        new("students", "students", ["gp-mat.csv", "gp-por.csv", "ms-mat.csv", "ms-por.xlsx"], "G3", "G2", 2.2047),
        new("bike", "bike", ["north.csv", "centre.csv", "south.csv"], "Rented Bike Count", null, 356.48),
    ];

    /// <summary>The data root from <c>DEMOFL_TABLES</c>; null, with a notice, if that is not a folder.</summary>
    public static string? FindFolder()
    {
        string? data = Environment.GetEnvironmentVariable("DEMOFL_TABLES");
        if (Directory.Exists(data))
        {
            return data;
        }

        Console.Error.WriteLine("  left out: DEMOFL_TABLES names no folder with the owners' tables");
        return null;
    }

    /// <summary>An integer column that the drafted schema asks about, and that the reference treats as these categories.</summary>
    public (string Column, string[] Categories)? Codes { get; init; }

    /// <summary>The columns in which owners declare 0 missing. If there are any, they also declare -9 missing everywhere.</summary>
    public string[] MissingZeros { get; init; } = [];

    /// <summary>Whether less is better.</summary>
    public bool IsError => Pooled > 1;

    /// <summary>The acceptance threshold: 1 % more RMSE, or 0.003 less AUC.</summary>
    public double Wanted => IsError ? 1.01 * Pooled : Pooled - 0.003;
}
