using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>
/// Bin edges that follow no single row. Leaders halve the public grid of <see cref="JointBinEdges"/> recursively, and learn only each
/// interval's <see cref="Size"/>. They never look inside an interval with fewer than m rows. An edge separates two halves that hold at
/// least m rows each, so every bin does too.
/// </summary>
internal static class GridBinEdges
{
    private const int Cells = JointBinEdges.Cells;

    /// <summary>Cells between two powers of two.</summary>
    private const int Binade = Cells / FloatOrder.Powers;

    /// <summary>The cell of the lowest float. As a feature's only edge, it separates missing values from all others.</summary>
    private const int Lowest = Binade;

    /// <summary>Estimated rows by <see cref="Size"/>, in percent of an average bin.</summary>
    private static readonly int[] Weights = [0, 20, 75, 150];

    private enum Size
    {
        /// <summary>Fewer than m rows, possibly none.</summary>
        Suppressed,

        /// <summary>At least m rows.</summary>
        Small,

        /// <summary>At least m rows, and half of an average bin.</summary>
        Half,

        /// <summary>At least 2m rows, and an average bin.</summary>
        Full,
    }

    /// <summary>Returns the bit length of the row count, then <paramref name="bins"/> cells per feature; the last one repeats.</summary>
    public static async Task<long[]> ConcludeAsync(ReplicatedParty leader, long[] shares, int bins, int leastRows)
    {
        int bits = await JointBinEdges.RowBitsAsync(leader, shares[0]);
        long[] below = JointBinEdges.PrefixSums(shares);
        Interval[] roots = [.. Enumerable.Range(0, (shares.Length - 1) / Cells).Select(column => new Interval(column, 0, Cells))];
        var sizes = new Dictionary<Interval, Size>();
        for (var open = roots; open.Length > 0; )
        {
            Interval[] halves = [.. open.SelectMany(interval => new[] { interval.Lower, interval.Upper })];
            foreach (var (half, size) in halves.Zip(await SizesAsync(leader, halves, below, bins, leastRows)))
            {
                sizes[half] = size;
            }

            open = Array.FindAll(halves, half => half.Width > 1 && sizes[half] >= (half.Width > Binade ? Size.Small : Size.Full));
        }

        return [bits, .. roots.SelectMany(root => Merge(BinsOf(root, sizes), bins))];
    }

    private static async Task<Size[]> SizesAsync(ReplicatedParty leader, Interval[] intervals, long[] below, int bins, long leastRows)
    {
        var rows = await leader.ShareAsync(Array.ConvertAll(intervals, Count));
        var all = await leader.ShareAsync(Array.ConvertAll(intervals, interval => Count(new Interval(interval.Column, 0, Cells))));
        int width = Signs.WidthFor(long.MaxValue);
        var lacks = await Signs.OfAsync(
            leader,
            (leader.Plus(rows, -leastRows), width),
            (leader.Plus(rows, -2 * leastRows), width),
            ((rows * (2L * bins)) - all, width),
            ((rows * (long)bins) - all, width)
        );
        var has = Array.ConvertAll(lacks, leader.Not);
        var larger = await leader.AndAsync(SharedBits.Joined(has[0], has[1]), SharedBits.Joined(has[2], has[3]));

        // Each of the three conditions implies the one before, so their number is the size.
        var conditions = (await leader.OpenAsync(SharedBits.Joined(has[0], larger))).Chunk(has[0].Own.Length).ToArray();
        return [.. intervals.Select((_, i) => (Size)conditions.Count(words => (words[i / 64] >> (i % 64) & 1) == 1))];

        long Count(Interval of) => below[(of.Column * (Cells + 1)) + of.From + of.Width] - below[(of.Column * (Cells + 1)) + of.From];
    }

    /// <summary>The finest bins in ascending order: the first cell and the estimated rows of each.</summary>
    private static List<(int Cell, int Weight)> BinsOf(Interval interval, Dictionary<Interval, Size> sizes)
    {
        var bins = sizes.ContainsKey(interval.Lower) ? BinsOf(interval.Lower, sizes).Concat(BinsOf(interval.Upper, sizes)).ToList() : [];
        if (bins.Count == 0)
        {
            return sizes.GetValueOrDefault(interval) is not Size.Suppressed and var size ? [(interval.From, Weights[(int)size])] : [];
        }

        // The first bin starts with its interval, but not before its binade: 0 and 1 are separated at 1, and not at 2^-63.
        bins[0] = (Math.Max(interval.From, bins[0].Cell / Binade * Binade), bins[0].Weight);
        return bins;
    }

    /// <summary>Merges the two smallest neighbours until few enough bins are left, and returns the edges between them.</summary>
    private static IEnumerable<long> Merge(List<(int Cell, int Weight)> found, int bins)
    {
        while (found.Count > bins)
        {
            int at = Enumerable.Range(0, found.Count - 1).MinBy(i => found[i].Weight + found[i + 1].Weight);
            found[at] = (found[at].Cell, found[at].Weight + found[at + 1].Weight);
            found.RemoveAt(at + 1);
        }

        int[] cells = [.. found.Skip(1).Select(bin => bin.Cell).DefaultIfEmpty(Lowest)];
        return Enumerable.Range(0, bins).Select(i => (long)cells[Math.Min(i, cells.Length - 1)]);
    }

    private readonly record struct Interval(int Column, int From, int Width)
    {
        public Interval Lower => new(Column, From, Width / 2);

        public Interval Upper => new(Column, From + (Width / 2), Width / 2);

        public override string ToString() => $"{Width} cells from {From} of column {Column}";
    }
}
