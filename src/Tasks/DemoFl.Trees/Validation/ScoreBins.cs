using System.Collections.Immutable;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>Bins of one class's probabilities, each with at least min-rows held-out rows of any class. Immutable.</summary>
/// <param name="starts">The first value of each bin, as in <see cref="ScoreCells"/>.</param>
/// <param name="ends">The number of rows up to the end of each bin.</param>
/// <param name="falseTies">A bound on the pairs of a positive and a negative row that share a bin but not their probability.</param>
/// <param name="largest">The rows of the largest bin that can have such a pair.</param>
internal sealed class ScoreBins(ImmutableArray<int> starts, ImmutableArray<long> ends, double falseTies, long largest)
{
    /// <summary>A bin has at least one in this many rows. Finer ranks would disclose more and hardly change the AUC.</summary>
    private const int Shares = 512;

    public int Count => starts.Length;

    /// <summary>Merges neighbouring cells, which together have at least <paramref name="minRows"/> rows.</summary>
    public static ScoreBins Of(ScoreCells cells, long[] counts, int minRows)
    {
        long least = Math.Max(minRows, (counts.Sum() + Shares - 1) / Shares);
        List<Bin> bins = [];
        var open = default(Bin);
        foreach (var (cell, rows) in counts.Index().Where(count => count.Item > 0))
        {
            // Too few rows for a bin join the smaller neighbour, with which they form fewer ties.
            if (open.Rows > 0 && rows >= least && bins.Count > 0 && bins[^1].Rows < rows)
            {
                bins[^1] = bins[^1].And(open);
                open = default;
            }

            int start = bins.Count == 0 ? 0 : cells.Starts[cell];
            double trueTies = cells.WidthOf(cell) == 1 ? PairsOf(rows) : 0;
            var next = new Bin(start, rows, trueTies);
            open = open.Rows > 0 ? open.And(next) : next;
            if (open.Rows >= least)
            {
                bins.Add(open);
                open = default;
            }
        }

        bins[^1] = bins[^1].And(open);
        List<long> ends = [];
        foreach (var bin in bins)
        {
            ends.Add(ends.LastOrDefault() + bin.Rows);
        }

        double falseTies = bins.Sum(bin => bin.FalseTies);
        long largest = bins.Max(bin => bin.FalseTies > 0 ? bin.Rows : 0);
        return new ScoreBins([.. bins.Select(bin => bin.Start)], [.. ends], falseTies, largest);
    }

    /// <exception cref="ArgumentException">A bin has fewer than <paramref name="minRows"/> rows, or the bins are not in order.</exception>
    public static ScoreBins Read(BinaryReader log, int minRows)
    {
        var starts = ScoreRanking.ReadList(log, Shares, _ => log.ReadInt32());
        var ends = ScoreRanking.ReadList(log, Shares, _ => log.ReadInt64());
        bool isComplete = starts is [0, ..] && starts.Length == ends.Length;
        bool isAscending = starts.Zip(starts.Skip(1)).All(pair => pair.First < pair.Second);
        var sizes = ends.Prepend(0).Zip(ends, (previous, end) => end - previous);
        if (!isComplete || !isAscending || sizes.Any(rows => rows < minRows))
        {
            throw new ArgumentException("The bins of the ranking are invalid.");
        }

        return new ScoreBins(starts, ends, log.ReadDouble(), log.ReadInt64());
    }

    public void Write(BinaryWriter log)
    {
        ScoreRanking.WriteList(log, starts, log.Write);
        ScoreRanking.WriteList(log, ends, log.Write);
        log.Write(falseTies);
        log.Write(largest);
    }

    /// <summary>The index of a probability's bin.</summary>
    public int IndexOf(float probability) => ScoreCells.IndexOf(starts, probability);

    /// <summary>Twice the one-based mid-rank of a probability's bin, which is an integer.</summary>
    public long DoubledRankOf(float probability)
    {
        int bin = IndexOf(probability);
        return (bin == 0 ? 0 : ends[bin - 1]) + 1 + ends[bin];
    }

    /// <summary>The AUC and a bound on its error: each false tie counts as half instead of 0 or 1.</summary>
    public (double Auc, double Error) AucOf(double positives, double doubledRanks)
    {
        double negatives = ends[^1] - positives;
        return (
            ClassMetrics.AucOf(doubledRanks / 2, positives, negatives),
            Math.Min(0.5, Math.Min(falseTies, Math.Min(positives, negatives) * largest) / (2 * positives * negatives))
        );
    }

    /// <summary>The same for rows with weights. A pair of a positive and a negative row counts with the product of theirs.</summary>
    /// <param name="weights">For each bin, the sum of the weights of its negative rows, and then that of its positive ones.</param>
    public (double Auc, double Error) WeightedAucOf(ReadOnlySpan<long> weights)
    {
        double negatives = 0;
        double positives = 0;
        double ordered = 0;
        double doubtful = 0;
        for (int bin = 0; bin < Count; bin++)
        {
            double negative = weights[2 * bin];
            double positive = weights[(2 * bin) + 1];
            long rows = ends[bin] - (bin == 0 ? 0 : ends[bin - 1]);
            ordered += positive * (negatives + (negative / 2));
            doubtful += rows <= largest ? positive * negative / 2 : 0;
            negatives += negative;
            positives += positive;
        }

        return (ordered / (positives * negatives), doubtful / (positives * negatives));
    }

    private static double PairsOf(long rows) => rows * (rows - 1.0) / 2;

    /// <summary>A bin in the making, with its pairs of rows that are known to have the same probability.</summary>
    private readonly record struct Bin(int Start, long Rows, double TrueTies)
    {
        public double FalseTies => Math.Min(PairsOf(Rows) - TrueTies, Rows * (Rows / 4.0));

        public Bin And(Bin next) => new(Start, Rows + next.Rows, TrueTies + next.TrueTies);
    }
}
