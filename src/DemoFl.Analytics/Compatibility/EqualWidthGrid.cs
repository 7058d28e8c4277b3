using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>
/// The grid search of release 2, for its rounds. Its nodes answer exactly on any edges, so only the same edges as before are safe: others
/// would reveal the counts in between.
/// </summary>
internal static class EqualWidthGrid
{
    private const int SearchBins = 100;
    private const double DominantShare = 0.95;

    /// <inheritdoc cref="NumberGrid.Look"/>
    public static double[] Look(long[] powers, SmallestCount least)
    {
        int first = Array.FindIndex(powers, n => least.IsReachedBy(n));
        int last = Array.FindLastIndex(powers, n => least.IsReachedBy(n));
        if (first < 0)
        {
            return [];
        }

        first -= first > 0 && least.IsSomebody(powers[first - 1]) ? 1 : 0;
        last += last + 1 < powers.Length && least.IsSomebody(powers[last + 1]) ? 1 : 0;
        return NiceBinEdges.Between(PowerOfTwoBins.From(first), PowerOfTwoBins.To(last), SearchBins);
    }

    /// <inheritdoc cref="NumberGrid.Closer"/>
    public static double[]? Closer(NumberGrid grid, long[] counts, SmallestCount least, bool areWhole)
    {
        for (int cell = 1; cell < grid.Count - 1; cell++)
        {
            if (least.IsSomebody(counts[cell]) && counts[cell] > DominantShare * counts.Sum())
            {
                double from = grid.From(cell);
                double to = grid.To(cell);
                double smallest = areWhole ? 1 : 1e-6 * Math.Max(Math.Abs(from), Math.Abs(to));
                return to - from > smallest ? NiceBinEdges.Between(from, to, SearchBins) : null;
            }
        }

        return null;
    }

    /// <summary>Derives the final grid: equal bins over the populated range.</summary>
    public static double[] Fine(NumberGrid grid, long[] counts, SmallestCount least, bool areWhole)
    {
        int first = grid.Count - 1;
        int last = 0;
        foreach (int width in (int[])[1, 4, 16])
        {
            for (int cell = 1; cell + width < grid.Count; cell++)
            {
                if (least.IsSomebody(counts[cell..(cell + width)].Sum(), width))
                {
                    first = Math.Min(first, cell);
                    last = Math.Max(last, cell + width - 1);
                }
            }

            if (last > 0 && counts[first..(last + 1)].Sum() > DominantShare * counts[1..^1].Sum())
            {
                break;
            }
        }

        int bins = (int)Math.Clamp(counts.Sum() / (2 * least.Threshold()), 5, 50);
        var allEdges = Enumerable.Range(0, grid.Count - 1).Select(grid.To);
        var edges = last == 0 ? allEdges : NiceBinEdges.Between(grid.From(first), grid.To(last), bins);
        return [.. areWhole ? edges.Select(Math.Floor).Distinct() : edges];
    }
}
