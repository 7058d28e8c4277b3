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
    private const int Cells = JointGrid.Cells;
    private const int DigitBits = 4;
    private const int Digits = 1 << DigitBits;

    /// <summary>Answer length: the row count, then one histogram per numeric feature.</summary>
    public static int LengthOf(IReadOnlyList<TreeFeature> features) => checked(1 + (Cells * features.Count(f => !f.HasLevels)));

    /// <summary>Returns the bit length of the row count, then each numeric feature's quantile cells, ascending.</summary>
    public static async Task<long[]> ConcludeAsync(ReplicatedParty leader, long[] shares, int bins, int leastRows)
    {
        int columns = (shares.Length - 1) / Cells;
        long[][] below = GridBinEdges.PrefixSums(shares, Enumerable.Repeat(Cells, columns));
        int bits = await GridBinEdges.RowBitsAsync(leader, shares[0]);

        // Per feature: evenly spaced ranks, plus one (rank 0) that leaves just the minimum leaf size above it.
        int[] ranks = [.. Enumerable.Range(1, bins - 1), 0];
        int[] found = new int[columns * ranks.Length];
        var all = await leader.ShareAsync([.. below.Select(sums => sums[Cells])]);
        int[] columnOf = [.. Enumerable.Range(0, found.Length).Select(i => i / ranks.Length)];

        // Each quantile probes every digit but 0.
        const int Probes = Digits - 1;
        int[] edgeOf = [.. Enumerable.Range(0, found.Length * Probes).Select(probe => probe / Probes)];
        int[] probedColumns = Array.ConvertAll(edgeOf, edge => columnOf[edge]);
        for (int shift = CellBits - DigitBits; shift >= 0; shift -= DigitBits)
        {
            long[] rowsBelow = new long[edgeOf.Length];
            for (int i = 0; i < edgeOf.Length; i++)
            {
                int digit = (i % Probes) + 1;
                int cell = found[edgeOf[i]] + (digit << shift);
                rowsBelow[i] = below[probedColumns[i]][cell];
            }

            // A cell is at or below the quantile while rest >= 0; for the extra rank, while enough rows lie above it.
            var counts = await leader.ShareAsync(rowsBelow);
            var rest = leader.Plus(all.At(probedColumns), 0);
            var needed = new Int192[edgeOf.Length];
            for (int i = 0; i < edgeOf.Length; i++)
            {
                int rank = ranks[edgeOf[i] % ranks.Length];
                rest.Own[i] = Rest(rest.Own[i], counts.Own[i], rank);
                rest.Next[i] = Rest(rest.Next[i], counts.Next[i], rank);
                if (rank == 0)
                {
                    needed[i] = Math.Min(leastRows, 1L << bits);
                }
            }

            int width = Signs.WidthFor((long)bins << bits);
            var isBeyond = await RevealedBits.OfSignsAsync(leader, rest - leader.Known(needed), width);
            for (int i = 0; i < edgeOf.Length; i++)
            {
                found[edgeOf[i]] += isBeyond[i] ? 0 : 1 << shift;
            }
        }

        return [bits, .. found.Chunk(ranks.Length).SelectMany(cells => cells.Order()).Select(cell => (long)cell)];

        Int192 Rest(Int192 total, Int192 count, int rank) => rank == 0 ? total - count : (total * rank) - (count * bins);
    }

    /// <summary>Decodes the leaders' result into bin edges per feature.</summary>
    public static float[][] CutsOf(long[] concluded, IReadOnlyList<TreeFeature> features, int bins)
    {
        float[][] edges = new float[features.Count][];
        int start = 1;
        for (int i = 0; i < edges.Length; i++)
        {
            int count = features[i].HasLevels ? 0 : bins;
            var cells = concluded[start..(start + count)].Distinct();
            var cellStarts = cells.Select(cell => FloatOrder.At((uint)cell << (32 - CellBits)));
            edges[i] = [.. cellStarts.Where(float.IsFinite)];
            start += count;
        }

        return edges;
    }
}
