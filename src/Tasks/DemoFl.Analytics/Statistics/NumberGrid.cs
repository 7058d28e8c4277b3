using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>Histogram bins with round edges; the first and last bin are unbounded. The grid is chosen from noisy counts only.</summary>
/// <param name="edges">Ascending edges, each included in the bin above it. Empty for a single bin.</param>
internal sealed class NumberGrid(double[] edges)
{
    /// <summary>The maximum number of edges.</summary>
    public const int MaxEdges = 500;

    /// <summary>The bounds of a search grid's bin count. Every further bin adds noise to the cumulative counts.</summary>
    private const int MinSearchBins = 20,
        MaxSearchBins = 200;

    /// <summary>The maximum bin count of the final grid: percentiles.</summary>
    private const int MaxBins = 100;

    /// <summary>The rows of a final bin, in multiples of the noisy threshold. Smaller bins would often be merged again.</summary>
    private const double Margin = 1.3;

    /// <summary>The share of rows above which a bin is dominant: interpolation within it is too coarse.</summary>
    private const double DominantShare = 0.4;

    /// <summary>The relative difference below which values count as equal.</summary>
    private const double RelativeResolution = 1e-6;

    /// <summary>Sliding-window widths, in bins, for detecting sparse data.</summary>
    private static readonly int[] Windows = [1, 2, 4, 16];

    private double[] Bounds => [double.NegativeInfinity, .. edges, double.PositiveInfinity];

    /// <summary>The number of bins.</summary>
    public int Count => edges.Length + 1;

    /// <summary>The index of a value's bin.</summary>
    public int PlaceOf(double value)
    {
        int found = Rounding.Search(edges, value);
        return found < 0 ? ~found : found + 1;
    }

    /// <summary>A bin's lower edge; minus infinity for the first.</summary>
    public double From(int cell) => cell == 0 ? double.NegativeInfinity : edges[cell - 1];

    /// <summary>A bin's upper edge; infinity for the last.</summary>
    public double To(int cell) => cell == edges.Length ? double.PositiveInfinity : edges[cell];

    /// <summary>Derives the search grid from the power-of-two histogram, ignoring sparse outliers.</summary>
    public static double[] Look(long[] powers, SmallestCount least, bool areWhole)
    {
        double[] bounds = [.. Enumerable.Range(0, powers.Length).Select(PowerOfTwoBins.From), PowerOfTwoBins.To(powers.Length - 1)];
        return Search(bounds, Denoised(powers, least), least, areWhole);
    }

    /// <summary>Derives the final grid: as many bins of equal frequency as the minimum row count allows.</summary>
    public double[] Fine(long[] counts, SmallestCount least, bool areWhole)
    {
        int bins = (int)Math.Clamp(counts.Sum() / (Margin * least.Threshold()), 2, MaxBins);

        // A bin that is still dominant probably holds ties. The noise of many empty bins within it would hide the next values.
        return EqualFrequencyEdges.Of(Bounds, counts, bins, DominantShare, areWhole, keptStep: 0.2);
    }

    /// <summary>
    /// Derives another search grid if one bin dominates, as happens for columns far from zero. Null if there is no such bin, or it appears
    /// to hold a single value.
    /// </summary>
    public double[]? Closer(long[] counts, SmallestCount least, bool areWhole)
    {
        double dominant = Math.Max(2 * least.Threshold(), DominantShare * counts.Sum());
        for (int cell = 1; cell < edges.Length; cell++)
        {
            // A dominant bin that starts at 0 is treated as zero inflation, unless it holds nearly all rows.
            bool areZeros = From(cell) == 0 && counts[cell] < 0.95 * counts.Sum();
            double smallest = areWhole ? 1 : RelativeResolution * (areZeros ? 1 : Math.Abs(From(cell)));
            if (counts[cell] > dominant && To(cell) - From(cell) > smallest)
            {
                return Search(Bounds, Denoised(counts, least), least, areWhole);
            }
        }

        return null;
    }

    /// <summary>
    /// Merges adjacent bins until each has at least m rows. Returns (first bin, bin count) ranges; none if the total is below m.
    /// </summary>
    public static List<(int First, int Cells)> Merged(ReadOnlySpan<long> counts, SmallestCount least)
    {
        var merged = new List<(int First, int Cells)>();
        int first = 0;
        long rows = 0;
        for (int cell = 0; cell < counts.Length; cell++)
        {
            rows += counts[cell];
            if (least.IsReachedBy(rows, cell + 1 - first))
            {
                merged.Add((first, cell + 1 - first));
                first = cell + 1;
                rows = 0;
            }
        }

        if (merged.Count > 0)
        {
            merged[^1] = (merged[^1].First, counts.Length - merged[^1].First);
        }

        return merged;
    }

    private static double[] Search(double[] bounds, long[] counts, SmallestCount least, bool areWhole)
    {
        int bins = (int)Math.Clamp(2 * counts.Sum() / least.Threshold(), MinSearchBins, MaxSearchBins);
        double[] inner = EqualFrequencyEdges.Of(bounds, counts, bins, keptShare: 2.0 / bins, areWhole);

        // An unbounded bin cannot be refined, so the grid spans all populated bins.
        double[] all = EqualFrequencyEdges.Of(bounds, counts, bins: 1, keptShare: 0, areWhole);
        return [.. inner.Union(all.Take(1)).Union(all.TakeLast(1)).Order()];
    }

    /// <summary>Zeroes the counts that are indistinguishable from noise. Sparse data exceed it only in windows of several bins.</summary>
    public static long[] Denoised(long[] counts, SmallestCount least)
    {
        long[] kept = new long[counts.Length];
        foreach (int width in Windows)
        {
            for (int first = 0; first + width <= counts.Length; first++)
            {
                if (least.IsSomebody(counts.Skip(first).Take(width).Sum(), width))
                {
                    counts.AsSpan(first, width).CopyTo(kept.AsSpan(first));
                }
            }
        }

        return [.. kept.Select(rows => rows > 2 * least.Deviation ? rows : 0)];
    }
}
