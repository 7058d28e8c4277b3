using System.Runtime.CompilerServices;
using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Finds a group's quartiles to every printed digit, from exact counts. A round divides the bracket of each order statistic into a hundred
/// cells. The coordinator stores only the cell that holds it, and whether it is that cell's upper end, as a tie at 0 or an integer is.
/// </summary>
internal sealed class ExactQuartileSearch
{
    private const int DigitsPerPass = 2;
    private const int MaxCells = 100;
    private const int MaxPasses = 6;

    /// <summary>The digits of a grid point. Finer points would be within the rounding error of their neighbours.</summary>
    private const int MaxDigits = 14;

    private readonly GroupValues _values;

    /// <summary>For each quartile, the order statistics below and above it. They are one if its position is an integer.</summary>
    private readonly OrderStatistic[][] _neighbours;

    private ExactQuartileSearch(GroupValues values)
    {
        _values = values;
        double mean = values.Moments.Mean;
        double coarsestNeeded = 2 * values.Radius / (MaxCells - 2);
        double finestPossible = Math.Abs(mean) / Math.Pow(10, MaxDigits);
        int exponent = (int)Math.Ceiling(Math.Log10(Math.Max(coarsestNeeded, finestPossible)));
        double step = GroupValues.GridPoint(1, exponent);
        double start = Math.Floor((mean - values.Radius) / step);
        double cells = Math.Ceiling((mean + values.Radius) / step) - start;
        var bracket = new Bracket(this, exponent, start, Math.Clamp((int)cells, 1, MaxCells));
        _neighbours = Array.ConvertAll(values.Positions, position =>
        {
            long[] ranks = [(long)position, (long)Math.Ceiling(position)];
            return ranks.Distinct().Select(rank => new OrderStatistic(rank, bracket)).ToArray();
        });
    }

    /// <summary>Runs the searches of several groups side by side.</summary>
    public static async Task<Quartiles[]> RunAsync(PooledSums sums, GroupValues[] groups)
    {
        var searches = Array.ConvertAll(groups, values => new ExactQuartileSearch(values));
        OrderStatistic[] open = [.. searches.SelectMany(search => search._neighbours).SelectMany(neighbours => neighbours)];
        for (int pass = 0; pass < MaxPasses && open is not []; pass++)
        {
            // The question's longest answer has room for three brackets of each search. Further ones need a second round.
            var byBracket = open.GroupBy(statistic => statistic.Next);
            foreach (var some in byBracket.Chunk(sums.MaxWords / (1 + MaxCells)))
            {
                await NarrowAsync(sums, some);
            }

            open = [.. searches.SelectMany(search => search.Unsettled())];
        }

        return Array.ConvertAll(searches, search => search.ToQuartiles());
    }

    private static async Task NarrowAsync(PooledSums sums, IGrouping<Bracket, OrderStatistic>[] byBracket)
    {
        var brackets = Array.ConvertAll(byBracket, group => group.Key);
        OrderStatistic[] statistics = [.. byBracket.SelectMany(group => group)];
        var round = new StudyRound.Counts(brackets.Sum(bracket => bracket.Words), IsExact: true, Count)
        {
            Redact = Locate,
            StoredValues = statistics.Length,
        };
        foreach (var (statistic, location) in statistics.Zip(await sums.AskAsync(round)))
        {
            statistic.Narrow((int)location);
        }

        // The brackets of one search follow each other.
        IEnumerable<long> Count(StudyRows rows) =>
            brackets.GroupBy(bracket => bracket.Search).SelectMany(own => own.Key.CountIn(rows, [.. own]));

        long[] Locate(long[] words)
        {
            List<long> locations = [];
            int start = 0;
            foreach (var group in byBracket)
            {
                long[] own = words[start..(start + group.Key.Words)];
                locations.AddRange(group.Select(statistic => statistic.LocationIn(own)));
                start += own.Length;
            }

            return [.. locations];
        }
    }

    private IEnumerable<OrderStatistic> Unsettled()
    {
        var quartiles = ToQuartiles();
        var ofRanges = _neighbours.Where((_, i) => quartiles.IsRange(quartiles.All[i]));
        return ofRanges.SelectMany(neighbours => neighbours).Where(statistic => statistic.CanNarrow);
    }

    private Quartiles ToQuartiles()
    {
        // A value that is known exactly lies on every finer grid too.
        var statistics = _neighbours.SelectMany(neighbours => neighbours).ToList();
        double finest = statistics.Min(statistic => statistic.Step);
        double step = statistics.Max(statistic => statistic.From == statistic.To ? finest : statistic.Step);
        return new Quartiles([.. _values.Positions.Zip(_neighbours, Interpolate)], step, _values.Moments.StandardDeviation);

        static Quartile Interpolate(double position, OrderStatistic[] neighbours)
        {
            var below = neighbours[0];
            var above = neighbours[^1];
            double from = Between(below.From, above.From, position % 1);
            double to = Between(below.To, above.To, position % 1);
            return new Quartile(to, from, to);
        }

        // Unlike double.Lerp, it keeps a tied value exactly.
        static double Between(double low, double high, double share) => low + (share * (high - low));
    }

    /// <summary>A site's words of several brackets, in one pass over its rows.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private IEnumerable<long> CountIn(StudyRows rows, Bracket[] brackets)
    {
        var counters = Array.ConvertAll(brackets, bracket => new CellCounter(bracket));
        var groupOf = _values.Group.Classify(rows);
        double[] values = rows[_values.Variable];
        for (int row = 0; row < values.Length; row++)
        {
            if (groupOf(row) < 0)
            {
                continue;
            }

            foreach (var counter in counters)
            {
                counter.Add(values[row]);
            }
        }

        return counters.SelectMany(counter => counter.Words);
    }

    /// <summary>Consecutive cells of a grid. Cell k reaches from above point k - 1 up to point k, and cell 0 has all below.</summary>
    /// <param name="Search">The search whose values are counted.</param>
    /// <param name="Exponent">The grid has the multiples of 10^Exponent.</param>
    /// <param name="Start">The index of point 0 in that grid.</param>
    /// <param name="Cells">The last cell.</param>
    private sealed record Bracket(ExactQuartileSearch Search, int Exponent, double Start, int Cells)
    {
        public int Words => 1 + Cells;

        public double Step => GroupValues.GridPoint(1, Exponent);

        public double PointAt(int k) => GroupValues.GridPoint(Start + k, Exponent);

        public Bracket Divide(int cell) => new(Search, Exponent - DigitsPerPass, (Start + cell - 1) * MaxCells, MaxCells);
    }

    /// <summary>Counts a site's values by cell. A cell's word has two counts: all its values, and those at its upper end.</summary>
    private sealed class CellCounter(Bracket bracket)
    {
        private readonly double[] _points = [.. Enumerable.Range(0, bracket.Words).Select(bracket.PointAt)];
        private readonly double _step = bracket.Step;
        private readonly double _lowest = bracket.PointAt(-1);
        private readonly double _highest = bracket.PointAt(bracket.Cells + 1);

        public long[] Words { get; } = new long[bracket.Words];

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Add(double value)
        {
            // Most values lie outside, on either side at random, so a branch for each side would often be mispredicted.
            Words[0] += value <= _lowest ? 1 : 0;
            if (!((value > _lowest) & (value < _highest)))
            {
                return;
            }

            int nearest = Math.Clamp((int)Math.Round((value - _points[0]) / _step), 0, _points.Length - 1);
            if (Rounding.AreEqual(value, _points[nearest]))
            {
                Words[nearest] += PersonSignal.Pack(1, 1);
                return;
            }

            int cell = nearest + (value > _points[nearest] ? 1 : 0);
            if (cell < Words.Length)
            {
                Words[cell]++;
            }
        }
    }

    /// <summary>The value of one rank, as far as it is known. Its ends are valid once it has been narrowed.</summary>
    private sealed class OrderStatistic(long rank, Bracket first)
    {
        /// <summary>The bracket to count in the next round.</summary>
        public Bracket Next { get; private set; } = first;

        /// <summary>The value is above this, unless both ends are equal.</summary>
        public double From { get; private set; }

        public double To { get; private set; }

        public double Step { get; private set; }

        public bool CanNarrow => From != To && Math.Abs(Next.Start) < Math.Pow(10, MaxDigits);

        /// <summary>Twice the cell that holds the value, plus 1 if the value is that cell's upper end.</summary>
        public long LocationIn(long[] words)
        {
            long reached = PersonSignal.Unpack(words[0]).Lower;
            for (int cell = 1; cell < words.Length; cell++)
            {
                var (all, atEnd) = PersonSignal.Unpack(words[cell]);
                reached += all;
                if (reached >= rank)
                {
                    return (2 * cell) + (reached - atEnd < rank ? 1 : 0);
                }
            }

            return 2 * Next.Cells;
        }

        public void Narrow(int location)
        {
            var (cell, isAtEnd) = Math.DivRem(location, 2);
            if (cell < 1 || cell > Next.Cells)
            {
                throw StudyState.Invalid();
            }

            To = Next.PointAt(cell);
            From = isAtEnd == 1 ? To : Next.PointAt(cell - 1);
            Step = Next.Step;
            Next = Next.Divide(cell);
        }
    }
}
