using DemoFl.Sharing.Replicated;

namespace DemoFl.Trees;

/// <summary>
/// Quantile bin edges on secret shares. Parties count values by the top 16 bits of their <see cref="FloatOrder"/> key, in cells 0.8 %
/// apart. In the rounds of release 2, leaders find the quantile cells by radix search, which reveals order statistics. Newer rounds use
/// <see cref="GridBinEdges"/> on the same counts.
/// </summary>
internal static class JointBinEdges
{
    private const int CellBits = 16;
    public const int Cells = 1 << CellBits;
    private const int DigitBits = 4;
    private const int Digits = 1 << DigitBits;
    private const int MostRowBits = 26;

    /// <summary>Answer length: the row count, then one histogram per numeric feature.</summary>
    public static int LengthOf(IReadOnlyList<TreeFeature> features) => checked(1 + (Cells * features.Count(f => !f.HasLevels)));

    /// <summary>Per feature, the counts below each cell and the total. They are linear, so a leader computes them on its shares.</summary>
    private static long[] PrefixSums(long[] shares)
    {
        int columns = (shares.Length - 1) / Cells;
        long[] below = new long[columns * (Cells + 1)];
        for (int column = 0; column < columns; column++)
        {
            for (int cell = 0; cell < Cells; cell++)
            {
                below[(column * (Cells + 1)) + cell + 1] = below[(column * (Cells + 1)) + cell] + shares[1 + (column * Cells) + cell];
            }
        }

        return below;
    }

    /// <summary>Returns the bit length of the row count, then each numeric feature's quantile cells, ascending.</summary>
    public static async Task<long[]> ConcludeAsync(ReplicatedParty leader, long[] shares, int bins, int leastRows)
    {
        var (columns, below) = ((shares.Length - 1) / Cells, PrefixSums(shares));
        int bits = await RowBitsAsync(leader, shares[0]);

        // Per feature: evenly spaced ranks, plus one (rank 0) that leaves just the minimum leaf size above it.
        int[] ranks = [.. Enumerable.Range(1, bins - 1), 0];
        int[] found = new int[columns * ranks.Length];
        var all = await ShareAsync(leader, [.. Enumerable.Range(0, columns).Select(column => below[(column * (Cells + 1)) + Cells])]);
        int[] columnOf = [.. Enumerable.Range(0, found.Length).Select(i => i / ranks.Length)];
        for (int shift = CellBits - DigitBits; shift >= 0; shift -= DigitBits)
        {
            int[] edgeOf = [.. Enumerable.Range(0, found.Length * (Digits - 1)).Select(i => i / (Digits - 1))];
            long[] there =
            [
                .. edgeOf.Select((edge, i) => below[(columnOf[edge] * (Cells + 1)) + found[edge] + (((i % (Digits - 1)) + 1) << shift)]),
            ];
            var counts = await ShareAsync(leader, there);
            var rest = leader.Plus(all.At([.. edgeOf.Select(edge => columnOf[edge])]), 0);
            for (int i = 0; i < edgeOf.Length; i++)
            {
                int rank = ranks[edgeOf[i] % ranks.Length];
                (rest.Own[i], rest.Next[i]) =
                    rank == 0
                        ? (rest.Own[i] - counts.Own[i], rest.Next[i] - counts.Next[i])
                        : ((rest.Own[i] * rank) - (counts.Own[i] * bins), (rest.Next[i] * rank) - (counts.Next[i] * bins));
            }

            // A cell is at or below the quantile while rest >= 0; for the extra rank, while enough rows lie above it.
            int[] last = [.. Enumerable.Range(0, edgeOf.Length).Where(i => ranks[edgeOf[i] % ranks.Length] == 0)];
            var needed = new Int192[edgeOf.Length];
            Array.ForEach(last, i => needed[i] = Math.Min(leastRows, 1L << bits));
            ulong[] beyond = await leader.OpenAsync(
                (await Signs.OfAsync(leader, (rest - leader.Known(needed), Signs.WidthFor((long)bins << bits))))[0]
            );
            for (int i = 0; i < edgeOf.Length; i++)
            {
                found[edgeOf[i]] += (beyond[i / 64] >> (i % 64) & 1) == 0 ? 1 << shift : 0;
            }
        }

        return [bits, .. found.Chunk(ranks.Length).SelectMany(cells => cells.Order()).Select(cell => (long)cell)];
    }

    /// <summary>Decodes the leaders' result into bin edges per feature.</summary>
    public static float[][] CutsOf(long[] concluded, IReadOnlyList<TreeFeature> features, int bins)
    {
        int at = 1 - bins;
        return
        [
            .. features.Select(feature =>
                feature.HasLevels
                    ? []
                    : concluded
                        .AsSpan(at += bins, bins)
                        .ToArray()
                        .Distinct()
                        .Select(cell => FloatOrder.At((uint)cell << (32 - CellBits)))
                        .Where(float.IsFinite)
                        .ToArray()
            ),
        ];
    }

    /// <summary>Reveals the bit length of the row count and nothing more about it.</summary>
    public static async Task<int> RowBitsAsync(ReplicatedParty leader, long rows)
    {
        var all = await ShareAsync(leader, [.. Enumerable.Repeat(rows, MostRowBits)]);
        var powers = leader.Known([.. Enumerable.Range(0, MostRowBits).Select(bit => (Int192)(1L << bit))]);
        ulong below = (await leader.OpenAsync((await Signs.OfAsync(leader, (all - powers, Signs.WidthFor(long.MaxValue))))[0]))[0];
        return MostRowBits - System.Numerics.BitOperations.PopCount(below & ((1UL << MostRowBits) - 1));
    }

    private static ValueTask<SharedNumbers> ShareAsync(ReplicatedParty leader, long[] shares) => leader.ShareAsync(shares);
}
