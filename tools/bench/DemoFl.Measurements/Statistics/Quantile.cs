namespace DemoFl.Measurements.Statistics;

/// <summary>Quantiles of few numbers, by linear interpolation between the two nearest ranks.</summary>
internal static class Quantile
{
    /// <summary>The middle value, or the mean of the two in the middle.</summary>
    /// <exception cref="ArgumentException">There are no values.</exception>
    public static double Median(IEnumerable<double> values) => Of(values, 0.5);

    /// <summary>The value below which the given fraction, 0 to 1, of the values lies.</summary>
    /// <exception cref="ArgumentException">There are no values.</exception>
    public static double Of(IEnumerable<double> values, double fraction)
    {
        double[] sorted = [.. values.Order()];
        if (sorted.Length == 0)
            throw new ArgumentException("There are no values.", nameof(values));

        double rank = fraction * (sorted.Length - 1);
        double below = sorted[(int)rank];
        return below + ((rank - (int)rank) * (sorted[(int)Math.Ceiling(rank)] - below));
    }
}
