namespace DemoFl.Measurements.Statistics;

/// <summary>The median of something random, of as many draws as it takes to tell on which side of a limit it lies. Neither side is favoured.</summary>
internal static class SettledMedian
{
    /// <summary>Draws that are added at a time; the least.</summary>
    public const int Portion = 9;

    /// <summary>It is left at so many: the median is at the limit then, or nearly.</summary>
    public const int MostDraws = 45 * Portion;

    /// <summary>Those on one side are to outnumber the others by so many deviations of what a coin would do.</summary>
    private const int Deviations = 3;

    /// <param name="draw">By its number, from 1 on; called from several threads.</param>
    /// <param name="limit">Which the median is compared with.</param>
    public static (double Median, int Draws) Of(Func<int, double> draw, double limit)
    {
        List<double> drawn = [];
        do
        {
            drawn.AddRange(Enumerable.Range(drawn.Count + 1, Portion).AsParallel().Select(draw));
        }
        while (drawn.Count < MostDraws && Math.Abs(drawn.Sum(value => value <= limit ? 1 : -1)) < Deviations * Math.Sqrt(drawn.Count));
        return (Quantile.Median(drawn), drawn.Count);
    }
}
