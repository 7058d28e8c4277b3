using System.Numerics;

namespace DemoFl.Trees;

/// <summary>
/// Turns a feature's cell counts into quantile bins. While a cell holds more than half a bin, it is subdivided and counted again. A cell
/// with fewer than m values is never subdivided, so the grids, which all parties see, follow no smaller group.
/// </summary>
/// <param name="bins">Maximum number of bins.</param>
/// <param name="minRows">m.</param>
/// <param name="isInteger">Whether the feature has only integer values.</param>
internal sealed class QuantileBins(int bins, int minRows, bool isInteger)
{
    /// <summary>A crowded cell gets at most 2^MostBits cells in a round.</summary>
    private const int MostBits = 10;

    /// <summary>Values that look equal are refined further only if they are this share of the column; rounds cost time.</summary>
    private const double UndividedShare = 1.0 / 32;

    /// <summary>A feature gets an origin if float32 keeps less than this share of its bins.</summary>
    private const double KeptShare = 0.9;

    /// <summary>The next grid, or the final bins if no cell is crowded.</summary>
    public FeatureBins After(List<CountedCell> cells)
    {
        long cap = CapOf(cells);
        long all = cells.Sum(cell => cell.Count);
        var crowded = cells.Where(IsCrowded).ToHashSet();
        return crowded.Count > 0 ? new FeatureBins([]) { Grid = Refine(cells, crowded) } : Finish(cells);

        bool IsCrowded(CountedCell cell)
        {
            bool isLarge = cell.Count >= Math.Max(2, minRows) && 2 * cell.Count > cap;
            bool isWorthRefining = !cell.IsUndivided || cell.Count >= UndividedShare * all;
            return isLarge && cell.WidthBits > FineOrder.FinestBits(cell.Start, isInteger) && isWorthRefining;
        }
    }

    private RefinedGrid Refine(List<CountedCell> cells, HashSet<CountedCell> crowded)
    {
        int most = Math.Min(MostBits, BitOperations.Log2((uint)(((QuantileGrid.Most - TreeSettings.MaxBins) / crowded.Count) - 1)));
        var following = cells.Skip(1).Where((_, before) => crowded.Contains(cells[before]));
        var starts = EdgesOf(cells).Append(cells[0].Start).Concat(following.Select(cell => cell.Start));
        var segments = starts.Distinct().ToDictionary(start => start, start => new GridSegment(start, 0, 0));
        foreach (var (start, width, _) in crowded)
        {
            int bits = Math.Min(most, width - FineOrder.FinestBits(start, isInteger));
            segments[start] = new GridSegment(start, (byte)(width - bits), (byte)bits);
        }

        return new RefinedGrid([.. segments.Values.OrderBy(segment => segment.Start)]);
    }

    private FeatureBins Finish(List<CountedCell> cells)
    {
        var byFloat = cells.GroupBy(cell => cell.Start >> FineOrder.ExtraBits);
        var floats = byFloat.Select(same => same.First() with { Count = same.Sum(cell => cell.Count) }).ToList();
        var coarse = EdgesOf(floats);
        var fine = EdgesOf(cells);
        if (coarse.Count + 1 >= KeptShare * (fine.Count + 1))
        {
            return new FeatureBins([.. coarse.Select(FineOrder.FloatAt).Where(float.IsFinite)]);
        }

        // The origin lies amid the values that float32 merges. Edges are one step low, because parties round twice and prediction once.
        var sameFloats = cells.GroupBy(cell => FineOrder.FloatAt(cell.Start));
        float[] merged = [.. sameFloats.SelectMany(same => Enumerable.Repeat(same.Key, same.Count() - 1))];
        double origin = merged[merged.Length / 2];
        var edges = fine.Select(key => MathF.BitDecrement((float)(FineOrder.At(key) - origin)));
        return new FeatureBins([.. edges.Where(float.IsFinite).Distinct().Order()], origin);
    }

    /// <summary>The first key of each bin but the first. A heavy cell counts as one bin, so that the other values share the rest.</summary>
    private List<ulong> EdgesOf(List<CountedCell> cells)
    {
        long cap = CapOf(cells);
        var starts = QuantileGrid.BinStarts([.. cells.Select(cell => Math.Min(cell.Count, cap))], bins);
        return starts.ConvertAll(cell => cells[cell].Start);
    }

    /// <summary>The size of a bin, once every larger cell has one of its own. It is 1 if all cells can have one.</summary>
    private long CapOf(List<CountedCell> cells)
    {
        if (cells.Count <= bins)
        {
            return 1;
        }

        long[] counts = [.. cells.Select(cell => cell.Count).OrderDescending()];
        long rest = counts.Sum();
        int heavy = 0;
        while (counts[heavy] * (bins - heavy) > rest)
        {
            rest -= counts[heavy++];
        }

        return (rest + bins - heavy - 1) / (bins - heavy);
    }
}

/// <summary>A numeric feature after a binning round.</summary>
/// <param name="Edges">Ascending bin edges. A value equal to an edge falls in the upper bin.</param>
/// <param name="Origin">Subtracted from the column before it is rounded to float32; usually 0.</param>
internal sealed record FeatureBins(float[] Edges, double Origin = 0)
{
    /// <summary>The grid of the next round; null if the edges are final.</summary>
    public RefinedGrid? Grid { get; init; }
}
