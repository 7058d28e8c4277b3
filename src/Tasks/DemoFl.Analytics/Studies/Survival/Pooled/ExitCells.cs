using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// One table of all rows: by group, by interval, by whether they leave inside it or at its end, and by kind. Kind 0 is censoring, and the
/// causes follow. The last interval has the rows beyond the grid.
/// </summary>
/// <param name="causes">The events, which exclude each other.</param>
/// <param name="by">The groups; null for one.</param>
/// <param name="grid">The intervals.</param>
internal sealed class ExitCells(SurvivalOutcome[] causes, RowExpression? by, TimeGrid grid)
{
    public const int Censored = 0;

    /// <summary>On a grid that holds all times, nobody leaves inside an interval.</summary>
    private readonly int _places = grid.HoldsAllTimes ? 1 : 2;

    public TimeGrid Grid => grid;

    public int Groups => by?.Levels.Length ?? 1;

    public int Causes => causes.Length;

    public int Intervals => grid.Edges.Length + 1;

    public int Count => Groups * Intervals * _places * (1 + Causes);

    public double Inside(double[] values, int group, int interval, int kind) =>
        grid.HoldsAllTimes ? 0 : values[IndexOf(group, interval, isAtEnd: false, kind)];

    public double AtEnd(double[] values, int group, int interval, int kind) => values[IndexOf(group, interval, isAtEnd: true, kind)];

    public double In(double[] values, int group, int interval, int kind) =>
        Inside(values, group, interval, kind) + AtEnd(values, group, interval, kind);

    /// <summary>An interval's values in the order of <see cref="Exits"/>, with all causes together.</summary>
    public double[] ExitsIn(double[] values, int group, int interval)
    {
        double eventsInside = 0;
        double eventsAtEnd = 0;
        for (int kind = 1; kind <= Causes; kind++)
        {
            eventsInside += Inside(values, group, interval, kind);
            eventsAtEnd += AtEnd(values, group, interval, kind);
        }

        return [Inside(values, group, interval, Censored), eventsInside, AtEnd(values, group, interval, Censored), eventsAtEnd];
    }

    public IEnumerable<long> CountRows(StudyRows rows) => rows.Tabulate(Table(), withNoise: false);

    /// <summary>Counts whose sum over any cells reaches a minimum only if as many persons do.</summary>
    public IEnumerable<long> CountPersons(StudyRows rows, int minimum) =>
        rows.Tabulate(Table() with { IsScreen = true, MergedUpTo = minimum }, withNoise: false);

    /// <summary>The cells' sums of weights, and then those of their squares.</summary>
    public double[] Weigh(StudyRows rows, RowExpression weight)
    {
        var cellOf = Classify(rows);
        double[] sums = new double[2 * Count];
        foreach (var (row, value) in rows[weight].Index())
        {
            if (cellOf(row) is >= 0 and int cell)
            {
                sums[cell] += value;
                sums[Count + cell] += value * value;
            }
        }

        return sums;
    }

    private Tabulation Table() => new([], new string[Count], Classify);

    private int IndexOf(int group, int interval, bool isAtEnd, int kind)
    {
        int place = (((group * Intervals) + interval) * _places) + (isAtEnd ? _places - 1 : 0);
        return (place * (1 + Causes)) + kind;
    }

    private Func<int, int> Classify(StudyRows rows)
    {
        double[] times = causes[0].ValuesOf(rows).Times;
        double[][] events = Array.ConvertAll(causes, cause => cause.ValuesOf(rows).Events);
        double[] groups = by is null ? new double[rows.Count] : rows[by];
        return row =>
        {
            int found = Rounding.Search(grid.Edges, times[row], TiedTimes.Tolerance);
            int kind = 1 + Array.FindIndex(events, happened => happened[row] == 1);
            int interval = found < 0 ? ~found : found;
            return double.IsNaN(groups[row]) ? -1 : IndexOf((int)groups[row], interval, found >= 0, kind);
        };
    }
}
