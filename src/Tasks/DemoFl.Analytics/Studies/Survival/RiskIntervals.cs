using System.Numerics;
using System.Runtime.CompilerServices;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Sums under delayed entry, where each row is in an interval of consecutive risk sets. A running sum would have to subtract the rows that
/// leave, and be left with rounding noise if their risks were far above the others'. These sums only add, by a disjoint sparse table: an
/// interval of level k starts in a block of 2^(k-1) sets and ends in the next block, so it is one block's tail and another's head.
/// Immutable.
/// </summary>
internal sealed class RiskIntervals : IRiskMembership
{
    private readonly int _rows;
    private readonly int _sets;

    /// <summary>The rows that are in any set, by level. Those of level 0 are in a single set.</summary>
    private readonly Interval[][] _levels;

    /// <param name="firsts">Each row's first set.</param>
    /// <param name="lasts">Each row's last set, which is before the first if it is in none.</param>
    /// <param name="sets">The number of sets.</param>
    public RiskIntervals(int[] firsts, int[] lasts, int sets)
    {
        _rows = firsts.Length;
        _sets = sets;
        var inAnySet = Enumerable.Range(0, _rows).Where(row => firsts[row] <= lasts[row]);
        var intervals = inAnySet.Select(row => new Interval(row, firsts[row], lasts[row]));
        var byLevel = intervals.ToLookup(interval => BitsOf(interval.First ^ interval.Last));
        _levels = [.. Enumerable.Range(0, BitsOf(sets) + 1).Select(level => byLevel[level].ToArray())];
    }

    /// <summary>For each set, the sum of its rows' values.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double[] TotalsOfSets(double[] ofRows)
    {
        double[] totals = new double[_sets];
        foreach (var single in _levels[0])
        {
            totals[single.First] += ofRows[single.Row];
        }

        double[] parts = new double[_sets];
        foreach (int level in UsedLevels())
        {
            Array.Clear(parts);
            foreach (var (row, first, last) in _levels[level])
            {
                parts[first] += ofRows[row];
                parts[last] += ofRows[row];
            }

            Cumulate(parts, level, isFirstForward: true);
            LikelihoodSums.AddTo(totals, 1, parts);
        }

        return totals;
    }

    /// <summary>For each row, the sum of its sets' values.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double[] TotalsOfRows(double[] ofSets)
    {
        double[] totals = new double[_rows];
        foreach (var single in _levels[0])
        {
            totals[single.Row] = ofSets[single.First];
        }

        double[] parts = new double[_sets];
        foreach (int level in UsedLevels())
        {
            ofSets.CopyTo(parts, 0);
            Cumulate(parts, level, isFirstForward: false);
            foreach (var (row, first, last) in _levels[level])
            {
                totals[row] = parts[first] + parts[last];
            }
        }

        return totals;
    }

    private static int BitsOf(int number) => 32 - BitOperations.LeadingZeroCount((uint)number);

    /// <summary>Replaces values by their cumulative sums within each block of a level. The blocks alternate in direction.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Cumulate(double[] values, int level, bool isFirstForward)
    {
        int length = 1 << (level - 1);
        bool isForward = isFirstForward;
        for (int start = 0; start < values.Length; start += length)
        {
            int count = Math.Min(length, values.Length - start);
            int step = isForward ? 1 : -1;
            int at = isForward ? start : start + count - 1;
            double sum = 0;
            for (int i = 0; i < count; i++)
            {
                sum += values[at];
                values[at] = sum;
                at += step;
            }

            isForward = !isForward;
        }
    }

    /// <summary>The levels above 0 that have a row.</summary>
    private IEnumerable<int> UsedLevels() => Enumerable.Range(1, _levels.Length - 1).Where(level => _levels[level] is not []);

    private readonly record struct Interval(int Row, int First, int Last);
}
