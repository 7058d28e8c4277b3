using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>
/// Bin edges that follow no single row. Leaders halve a public <see cref="JointGrid"/> recursively, and learn only each interval's
/// <see cref="Size"/>. They never look inside an interval with fewer than m rows. An edge separates two halves that hold at least m rows
/// each, so every bin does too.
/// </summary>
internal static class GridBinEdges
{
    private const long AllKeys = 1L << 32;
    private const int MostRowBits = 26;

    /// <summary>Keys between two powers of two.</summary>
    private const long Binade = AllKeys / FloatOrder.Powers;

    /// <summary>The key of the lowest float. As a feature's only edge, it separates missing values from all others.</summary>
    private const long Lowest = Binade;

    /// <summary>From this magnitude on, float32 resolves less than 0.01, and a crowded float may hide different values.</summary>
    private const float LeastCoarse = 65_536;

    /// <summary>A feature with this many bins needs no warning.</summary>
    private const int EnoughBins = 16;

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

    /// <summary>
    /// Returns the bit length of the row count. Then, per grid, come max-bin - 1 edge keys, of which the last one repeats,
    /// and as many crowded cells.
    /// </summary>
    public static async Task<long[]> ConcludeAsync(
        ReplicatedParty leader,
        long[] shares,
        IReadOnlyList<JointGrid> grids,
        TreeSettings settings
    )
    {
        int bits = await RowBitsAsync(leader, shares[0]);
        int bins = settings.Bins - 1;
        long[][] below = PrefixSums(shares, grids.Select(grid => grid.Length));
        Interval[] roots = [.. grids.Select((_, column) => new Interval(column, 0, AllKeys))];
        var sizes = new Dictionary<Interval, Size>();
        var crowded = new List<Interval>();
        for (var open = roots; open.Length > 0; )
        {
            Interval[] halves = [.. open.SelectMany(interval => new[] { interval.Lower, interval.Upper })];
            foreach (var (half, size) in halves.Zip(await SizesAsync(leader, halves, Count, bins, settings.MinRows)))
            {
                sizes[half] = size;
            }

            List<Interval> next = [];
            foreach (var half in halves)
            {
                var sizeToDivide = half.Width > Binade ? Size.Small : Size.Full;
                if (sizes[half] < sizeToDivide)
                {
                    continue;
                }

                var grid = grids[half.Column];
                if (grid.Halves(half.From, half.Width))
                {
                    next.Add(half);
                }
                else if (grid.IsDivisible(half.From, half.Width))
                {
                    crowded.Add(half);
                }
            }

            open = [.. next];
        }

        return [bits, .. roots.SelectMany(ResultOf)];

        long Count(Interval of)
        {
            var (from, to) = grids[of.Column].CellsOf(of.From, of.Width);
            return below[of.Column][to] - below[of.Column][from];
        }

        IEnumerable<long> ResultOf(Interval root)
        {
            var found = BinsOf(root, sizes);
            bool hasFewBins = found.Count < EnoughBins;
            var edges = Merge(found, bins);
            bool isFirstRound = grids[root.Column].Crowded.Length == 0;
            var own = crowded.Where(cell => cell.Column == root.Column);
            var reported = own.Where(cell => isFirstRound || (hasFewBins && IsCoarse(cell)));
            var cells = reported.Select(cell => cell.From / JointGrid.CellWidth);
            var padding = Enumerable.Repeat(JointBinning.NoCell, bins);
            return edges.Concat(cells.Concat(padding).Take(bins));
        }

        static bool IsCoarse(Interval cell) => Math.Abs(FloatOrder.At((uint)cell.From)) >= LeastCoarse;
    }

    /// <summary>Reveals the bit length of the row count and nothing more about it.</summary>
    private static async Task<int> RowBitsAsync(ReplicatedParty leader, long rows)
    {
        var all = await leader.ShareAsync([.. Enumerable.Repeat(rows, MostRowBits)]);
        var powers = leader.Known([.. Enumerable.Range(0, MostRowBits).Select(bit => (Int192)(1L << bit))]);
        var isBelow = await RevealedBits.OfSignsAsync(leader, all - powers, Signs.WidthFor(long.MaxValue));
        return Enumerable.Range(0, MostRowBits).Count(bit => !isBelow[bit]);
    }

    /// <summary>Per grid, the counts below each cell and the total. They are linear, so a leader computes them on its shares.</summary>
    private static long[][] PrefixSums(long[] shares, IEnumerable<int> lengths)
    {
        long[][] below = lengths.Select(length => new long[length + 1]).ToArray();
        int at = 1;
        foreach (long[] sums in below)
        {
            for (int cell = 1; cell < sums.Length; cell++)
            {
                sums[cell] = sums[cell - 1] + shares[at++];
            }
        }

        return below;
    }

    private static async Task<Size[]> SizesAsync(
        ReplicatedParty leader,
        Interval[] intervals,
        Func<Interval, long> count,
        int bins,
        long leastRows
    )
    {
        var rows = await leader.ShareAsync(Array.ConvertAll(intervals, count.Invoke));
        var all = await leader.ShareAsync(Array.ConvertAll(intervals, interval => count(new Interval(interval.Column, 0, AllKeys))));
        int width = Signs.WidthFor(long.MaxValue);
        var overLeast = leader.Plus(rows, -leastRows);
        var overTwiceLeast = leader.Plus(rows, -2 * leastRows);
        var overHalfBin = (rows * (2L * bins)) - all;
        var overBin = (rows * (long)bins) - all;
        var lacks = await Signs.OfAsync(leader, (overLeast, width), (overTwiceLeast, width), (overHalfBin, width), (overBin, width));
        var has = Array.ConvertAll(lacks, leader.Not);
        var larger = await leader.AndAsync(SharedBits.Joined(has[0], has[1]), SharedBits.Joined(has[2], has[3]));

        // Each of the three conditions implies the one before, so their number is the size.
        ulong[] revealed = await leader.OpenAsync(SharedBits.Joined(has[0], larger));
        var conditions = revealed.Chunk(has[0].Own.Length).Select(words => new RevealedBits(words)).ToArray();
        return [.. intervals.Select((_, i) => (Size)conditions.Count(holds => holds[i]))];
    }

    /// <summary>The finest bins in ascending order: the first key and the estimated rows of each.</summary>
    private static List<(long Key, int Weight)> BinsOf(Interval interval, Dictionary<Interval, Size> sizes)
    {
        List<(long Key, int Weight)> bins = [];
        if (sizes.ContainsKey(interval.Lower))
        {
            bins.AddRange(BinsOf(interval.Lower, sizes));
            bins.AddRange(BinsOf(interval.Upper, sizes));
        }

        if (bins.Count == 0)
        {
            var size = sizes.GetValueOrDefault(interval);
            return size == Size.Suppressed ? [] : [(interval.From, Weights[(int)size])];
        }

        // The first bin starts with its interval, but not before its binade: 0 and 1 are separated at 1, and not at 2^-63.
        bins[0] = (Math.Max(interval.From, bins[0].Key / Binade * Binade), bins[0].Weight);
        return bins;
    }

    /// <summary>Merges the two smallest neighbours until few enough bins are left, and returns the edges between them.</summary>
    private static IEnumerable<long> Merge(List<(long Key, int Weight)> found, int bins)
    {
        while (found.Count > bins)
        {
            int at = Enumerable.Range(0, found.Count - 1).MinBy(i => found[i].Weight + found[i + 1].Weight);
            found[at] = (found[at].Key, found[at].Weight + found[at + 1].Weight);
            found.RemoveAt(at + 1);
        }

        long[] keys = [.. found.Skip(1).Select(bin => bin.Key).DefaultIfEmpty(Lowest)];
        return Enumerable.Range(0, bins).Select(i => keys[Math.Min(i, keys.Length - 1)]);
    }

    private readonly record struct Interval(int Column, long From, long Width)
    {
        public Interval Lower => new(Column, From, Width / 2);

        public Interval Upper => new(Column, From + (Width / 2), Width / 2);

        public override string ToString() => $"{Width} keys from {From} of column {Column}";
    }
}
