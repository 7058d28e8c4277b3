namespace DemoFl.Analytics.Studies;

/// <summary>
/// Harrell's C-index over the pairs within each stratum, with the infinitesimal jackknife's variance, as in R's <c>concordance</c>. Pairs
/// across sites would need every row's time.
/// </summary>
internal static class Concordance
{
    public static async Task<Measure> OfAsync(Summation over, ScoredRows scored)
    {
        double[] sums = await over.SumAsync(5, rows => SumsOf(rows, scored));

        // Each pair counts for both of its rows.
        double somers = sums[0] / sums[1];
        double pairs = sums[1] / 2;
        double squares = sums[2] - (2 * somers * sums[3]) + (somers * somers * sums[4]);
        return Measure.OfShare("C-index", (1 + somers) / 2, Math.Sqrt(Math.Max(0, squares)) / (2 * pairs));
    }

    /// <summary>The sums and products of each row's concordant less discordant pairs, and of its comparable pairs.</summary>
    private static double[] SumsOf(StudyRows rows, ScoredRows scored)
    {
        var outcome = scored.Outcome.Times!;
        var (times, events) = outcome.ValuesOf(rows);
        double[]? starts = outcome.StartsOf(rows);
        double[] scores = rows[scored.Score];
        var sums = new double[5];
        foreach (int[] stratum in scored.Outcome.Strata.Of(rows).Rows)
        {
            double[] Part(double[] values) => Array.ConvertAll(stratum, row => values[row]);
            foreach (var (balance, pairs) in PairsOf(Part(times), Part(events), starts is null ? null : Part(starts), Part(scores)))
            {
                LikelihoodSums.AddTo(sums, 1, [balance, pairs, balance * balance, balance * pairs, pairs * pairs]);
            }
        }

        return sums;
    }

    /// <summary>Goes back in time through rows that are sorted so. An event is compared with the rows that outlast it.</summary>
    private static (double Balance, double Pairs)[] PairsOf(double[] times, double[] events, double[]? starts, double[] scores)
    {
        double[] distinct = [.. scores.Distinct().Order()];
        int[] ranks = Array.ConvertAll(scores, score => Array.BinarySearch(distinct, score));
        var atRisk = new RankCounts(distinct.Length);
        var failed = new RankCounts(distinct.Length);
        var result = new (double Balance, double Pairs)[times.Length];
        var all = Enumerable.Range(0, times.Length);
        var leaving = new Queue<int>(starts is null ? all : all.OrderByDescending(row => starts[row]));
        foreach (var (first, end) in SurvivalOutcome.Ties(times))
        {
            while (starts is not null && leaving.TryPeek(out int late) && starts[late] >= times[first])
            {
                Move(leaving.Dequeue(), -1);
            }

            // A row that is censored at an event's time outlasts it. Events at the same time are not comparable.
            var tied = Enumerable.Range(first, end - first).ToLookup(row => events[row] != 0);
            Each(tied[false], row => Move(row, 1));
            Each(tied[true], row => Add(row, atRisk.Around(ranks[row]), 1, 1));
            Each(tied[true], row => failed.Add(ranks[row], 1));
            Each(tied[true], row => Move(row, 1));
        }

        Each(leaving, row => Move(row, -1));
        return result;

        // A row outlasts the events that are counted between its entering and its leaving the risk set.
        void Move(int row, int change)
        {
            atRisk.Add(ranks[row], change);
            Add(row, failed.Around(ranks[row]), change, -change);
        }

        void Add(int row, (int Lower, int Higher, int All) others, int toBalance, int toPairs)
        {
            result[row].Balance += toBalance * (others.Lower - others.Higher);
            result[row].Pairs += toPairs * others.All;
        }

        static void Each(IEnumerable<int> rows, Action<int> act)
        {
            foreach (int row in rows)
            {
                act(row);
            }
        }
    }

    /// <summary>Counts of rows by the rank of their score, in a Fenwick tree.</summary>
    private sealed class RankCounts(int ranks)
    {
        private readonly int[] _tree = new int[ranks + 1];
        private int _total;

        public void Add(int rank, int change)
        {
            _total += change;
            for (int i = rank + 1; i < _tree.Length; i += i & -i)
            {
                _tree[i] += change;
            }
        }

        public (int Lower, int Higher, int All) Around(int rank) => (Below(rank), _total - Below(rank + 1), _total);

        private int Below(int rank)
        {
            int count = 0;
            for (int i = rank; i > 0; i -= i & -i)
            {
                count += _tree[i];
            }

            return count;
        }
    }
}
