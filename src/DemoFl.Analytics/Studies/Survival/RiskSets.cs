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

    /// <summary>The rows by descending time of entry; empty if all are at risk from the start.</summary>
    private readonly int[] _byEntry = [];

    /// <summary>For each event time, the number of rows that enter too late for it; empty like <see cref="_byEntry"/>.</summary>
    private readonly int[] _lateEnds = [];

    /// <param name="times">The times, descending. Tied ones are equal.</param>
    /// <param name="events">1 for an event, 0 for censoring.</param>
    /// <param name="starts">The times after which rows are at risk; null if all are from the start.</param>
    public RiskSets(double[] times, double[] events, double[]? starts)
    {
        _times = times;
        Events = events;
        _ends = EndsOf(times, events);
        if (starts is null)
        {
            return;
        }

        _byEntry = [.. Enumerable.Range(0, times.Length).OrderByDescending(row => starts[row])];
        _lateEnds = new int[Count];
        int late = 0;
        for (int set = 0; set < Count; set++)
        {
            while (late < _byEntry.Length && starts[_byEntry[late]] >= TimeOf(set))
            {
                late++;
            }

            _lateEnds[set] = late;
        }
    }

    /// <summary>1 for a row with an event, 0 for a censored one.</summary>
    public double[] Events { get; }

    /// <summary>The number of event times.</summary>
    public int Count => _ends.Length;

    public bool HasDelayedEntry => _byEntry is not [];

    public double TimeOf(int set) => _times[_ends[set] - 1];

    /// <summary>The rows that a risk set has beyond the one before it. The events among them are those of its time.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public (int First, int End) Joining(int set) => (set == 0 ? 0 : _ends[set - 1], _ends[set]);

    /// <summary>The rows that enter too late for a risk set, but not for the one before it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<int> Leaving(int set) =>
        _lateEnds is [] ? [] : _byEntry.AsSpan((set == 0 ? 0 : _lateEnds[set - 1]).._lateEnds[set]);

    /// <summary>For each row, the sum of a value over the risk sets that it is in, less another value of its own event's time.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double[] SumsAtRisk(double[] steps, double[] corrections)
    {
        double[] events = Events;
        double[] sums = new double[events.Length];
        var atEntry = new RunningSum[_byEntry.Length];
        var cumulative = default(RunningSum);
        for (int set = Count - 1; set >= 0; set--)
        {
            cumulative.Add(steps[set]);
            foreach (int row in Leaving(set))
            {
                atEntry[row] = cumulative;
            }

            double correction = corrections[set];
            var (first, end) = Joining(set);
            for (int row = first; row < end; row++)
            {
                sums[row] = (HasDelayedEntry ? cumulative.Since(atEntry[row]) : cumulative.Value) - (events[row] * correction);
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
}
