namespace DemoFl.Learning;

/// <summary>Regression metrics in the target's units, as scikit-learn defines them. R2 is NaN where all targets are equal.</summary>
internal sealed record RegressionMetrics(long Count, double Rmse, double Mae, double R2)
{
    /// <summary>The exact metrics of at least one row.</summary>
    public static RegressionMetrics Of(IReadOnlyList<(double Prediction, double Target)> rows)
    {
        // Relative to one target, equal targets have a variance of exactly 0.
        double origin = rows[0].Target,
            mean = rows.Average(row => row.Target - origin),
            variance = rows.Average(row => Math.Pow(row.Target - origin - mean, 2)),
            squaredError = rows.Average(row => Math.Pow(row.Prediction - row.Target, 2));
        return Of(rows.Count, squaredError, rows.Average(row => Math.Abs(row.Prediction - row.Target)), variance);
    }

    /// <summary>The metrics from the mean squared error, the mean absolute error and the targets' variance.</summary>
    public static RegressionMetrics Of(long count, double squaredError, double absoluteError, double variance) =>
        new(count, Math.Sqrt(squaredError), absoluteError, variance > 0 ? 1 - (squaredError / variance) : double.NaN);
}
