using System.Runtime.CompilerServices;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// The rows at risk at each event time of one stratum. Rows and event times are sorted by descending time, so each risk set is the one
/// before it, plus the next rows, less those that enter later. It depends on no weight or coefficient. Immutable.
/// </summary>
internal sealed class RiskSets
{
    private readonly double[] _times;

    /// <summary>For each event time, the number of rows whose time is not earlier.</summary>
    private readonly int[] _ends;

    /// <param name="times">The times, descending. Tied ones are equal.</param>
    /// <param name="events">1 for an event, 0 for censoring.</param>
    /// <param name="starts">The times after which rows are at risk; null if all are from the start.</param>
    public RiskSets(double[] times, double[] events, double[]? starts)
    {
        _times = times;
        Events = events;
        _ends = EndsOf(times, events);
        Membership = starts is null ? null : new RiskIntervals(FirstSets(), LastSets(starts), Count);
    }

    /// <summary>The <see cref="SubdistributionSets"/>.</summary>
    public RiskSets(double[] times, double[] events, double[] competing, double[] anyEvent)
        : this(times, events, starts: null) => Membership = new SubdistributionSets(this, times, competing, anyEvent);

    /// <summary>1 for a row with an event, 0 for a censored one.</summary>
    public double[] Events { get; }

    /// <summary>The number of event times.</summary>
    public int Count => _ends.Length;

    /// <summary>The sets that each row is in; null if all rows are at risk from the start to their time.</summary>
    public IRiskMembership? Membership { get; }

    /// <summary>The longest time of any row.</summary>
    public double LastTime => _times.FirstOrDefault();

    public double TimeOf(int set) => _times[_ends[set] - 1];

    /// <summary>The rows that a risk set has beyond the one before it. The events among them are those of its time.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public (int First, int End) Joining(int set) => (set == 0 ? 0 : _ends[set - 1], _ends[set]);

    public double EventsAt(int set) => ColumnMath.Sum(Events.AsSpan(Joining(set).First..Joining(set).End));

    /// <summary>For each set, the sum of its rows' values.</summary>
    public double[] TotalsOf(double[] ofRows)
    {
        if (Membership is not null)
        {
            return Membership.TotalsOfSets(ofRows);
        }

        double[] totals = new double[Count];
        for (int set = 0; set < Count; set++)
        {
            var (first, end) = Joining(set);
            totals[set] = (set == 0 ? 0 : totals[set - 1]) + ColumnMath.Sum(ofRows.AsSpan(first..end));
        }

        return totals;
    }

    /// <summary>For each row, the sum of a value over the risk sets that it is in, less another value of its own event's time.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double[] SumsAtRisk(double[] steps, double[] corrections)
    {
        double[] events = Events;
        double[] sums = Membership?.TotalsOfRows(steps) ?? new double[events.Length];
        double cumulative = 0;
        for (int set = Count - 1; set >= 0; set--)
        {
            cumulative += Membership is null ? steps[set] : 0;
            double correction = corrections[set];
            var (first, end) = Joining(set);
            for (int row = first; row < end; row++)
            {
                sums[row] += cumulative - (events[row] * correction);
            }
        }

        return sums;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int[] EndsOf(double[] times, double[] events)
    {
        List<int> ends = [];
        bool hasEvent = false;
        for (int row = 0; row < times.Length; row++)
        {
            hasEvent |= events[row] != 0;
            if (hasEvent && (row + 1 == times.Length || times[row + 1] != times[row]))
            {
                ends.Add(row + 1);
                hasEvent = false;
            }
        }

        return [.. ends];
    }

    /// <summary>The set that each row joins, or <see cref="Count"/> if it is censored before all events.</summary>
    private int[] FirstSets()
    {
        int[] firsts = new int[Events.Length];
        Array.Fill(firsts, Count);
        for (int set = 0; set < Count; set++)
        {
            var (first, end) = Joining(set);
            firsts.AsSpan(first..end).Fill(set);
        }

        return firsts;
    }

    /// <summary>The last set whose time is after each row's entry, or -1.</summary>
    private int[] LastSets(double[] starts)
    {
        double[] ascending = [.. Enumerable.Range(0, Count).Select(set => -TimeOf(set))];
        return Array.ConvertAll(starts, start =>
        {
            int found = Array.BinarySearch(ascending, -start);
            return (found < 0 ? ~found : found) - 1;
        });
    }
}
