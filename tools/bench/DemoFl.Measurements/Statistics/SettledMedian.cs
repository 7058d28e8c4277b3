namespace DemoFl.Measurements.Statistics;

/// <summary>Sequential two-sided sign test: samples until the median is clearly above or below a limit.</summary>
internal static class SettledMedian
{
    /// <summary>Samples per batch, and the minimum.</summary>
    public const int Portion = 9;

    /// <summary>Maximum number of samples, reached only if the median is near the limit.</summary>
    public const int MostDraws = 45 * Portion;

    /// <summary>Required imbalance, in standard deviations of a fair coin.</summary>
    private const int Sigmas = 3;

    /// <param name="draw">Draws the sample with a given 1-based number; called concurrently.</param>
    /// <param name="limit">The threshold for the median.</param>
    public static (double Median, int Draws) Of(Func<int, double> draw, double limit)
    {
        List<double> drawn = [];
        do
        {
            drawn.AddRange(Enumerable.Range(drawn.Count + 1, Portion).AsParallel().Select(draw));
        } while (drawn.Count < MostDraws && !IsSettled(drawn, limit));
        return (Quantile.Median(drawn), drawn.Count);
    }

    private static bool IsSettled(List<double> drawn, double limit)
    {
        int imbalance = drawn.Sum(value => value <= limit ? 1 : -1);
        return Math.Abs(imbalance) >= Sigmas * Math.Sqrt(drawn.Count);
    }
}
