namespace DemoFl.Analytics.Studies;

/// <summary>
/// Tests whether a linear model's residuals are near enough to normal, with one variance, to be imputed from. Least squares needs neither,
/// but an imputation would explain a long tail or a larger spread by the missing value.
/// </summary>
internal static class NormalResiduals
{
    /// <summary>The skewness at which a coefficient can be off by a few percent.</summary>
    private const double MaxSkewness = 0.4;

    /// <summary>The same for the relative change of the variance with one standard deviation of a tested feature.</summary>
    private const double MaxTrend = 0.15;

    /// <summary>The standard errors beyond which a departure is no chance.</summary>
    private const double Errors = 4.5;

    public static int LengthOf(ChainModel model) => 1 + (2 * model.Features.Length);

    /// <summary>The residuals' cubes, and each feature's score and information for the variance. An untested one has zeros.</summary>
    /// <param name="residuals">They have a variance of 1.</param>
    /// <param name="features">Each feature's values; null for one that is not tested.</param>
    public static double[] SumsOf(double[] residuals, IEnumerable<double[]?> features)
    {
        double[] surplus = Array.ConvertAll(residuals, residual => (residual * residual) - 1);
        double cubes = residuals.Sum(residual => residual * residual * residual);
        return [cubes, .. features.SelectMany(OfFeature)];

        double[] OfFeature(double[]? values)
        {
            values ??= [];
            return [ColumnMath.Dot(values, surplus), ColumnMath.Dot(values, values)];
        }
    }

    /// <summary>Judges the pooled sums.</summary>
    public static bool AreRejected(double[] sums, double rows)
    {
        bool isSkewed = Math.Abs(sums[0] / rows) > Math.Max(MaxSkewness, Errors * Math.Sqrt(6 / rows));
        return isSkewed || sums[1..].Chunk(2).Any(HasTrend);

        bool HasTrend(double[] own)
        {
            double relevant = MaxTrend * Math.Sqrt(rows * own[1]);
            double byChance = Errors * Math.Sqrt(2 * own[1]);
            return Math.Abs(own[0]) > Math.Max(relevant, byChance);
        }
    }
}
