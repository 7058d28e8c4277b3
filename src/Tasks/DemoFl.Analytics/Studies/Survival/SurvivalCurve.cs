using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>The rows that leave a curve in one interval: before its end, or at it and so still at risk there.</summary>
internal readonly record struct Exits(long CensoredBefore, long EventsBefore, long CensoredAtEnd, long EventsAtEnd)
{
    /// <summary>The cells of an interval. On a grid that holds all times, only the last two are counted.</summary>
    public const int Cells = 4;

    public long Before => CensoredBefore + EventsBefore;

    public long All => Before + CensoredAtEnd + EventsAtEnd;

    public static Exits Of(long[] cells)
    {
        if (cells.Length == Cells)
        {
            return new Exits(cells[0], cells[1], cells[2], cells[3]);
        }

        return new Exits(CensoredBefore: 0, EventsBefore: 0, cells[0], cells[1]);
    }
}

/// <summary>The sums of the weights and of their squares, for each cell of <see cref="Exits"/>.</summary>
internal readonly record struct ExitWeights(double[] Sums, double[] Squares)
{
    public const int CensoredBefore = 0;
    public const int EventsBefore = 1;
    public const int CensoredAtEnd = 2;
    public const int EventsAtEnd = 3;

    public static ExitWeights Of(Exits n)
    {
        double[] counts = [n.CensoredBefore, n.EventsBefore, n.CensoredAtEnd, n.EventsAtEnd];
        return new(counts, counts);
    }
}

/// <summary>The estimate at the end of an interval.</summary>
/// <param name="Time">The interval's end.</param>
/// <param name="AtRisk">The rows whose time is at least that; in a pooled curve, those whose time is later.</param>
/// <param name="Exits">The interval's events and censored rows.</param>
/// <param name="Survival">The estimate.</param>
/// <param name="Error">Greenwood's standard error; undefined once nobody survives.</param>
internal sealed record SurvivalPoint(double Time, long AtRisk, Exits Exits, double Survival, double Error)
{
    /// <summary>Kaplan-Meier's estimate if the rows censored inside each interval left before all of its events.</summary>
    public double Least { get; init; } = Survival;

    /// <summary>The same if they left after them.</summary>
    public double Most { get; init; } = Survival;

    /// <summary>
    /// Whether the number at risk and the censored rows may be shown. If not, those rows are still among the ones at risk, until a later
    /// point counts them.
    /// </summary>
    public bool IsCounted { get; init; } = true;

    /// <summary>The number at risk; null if it is hidden.</summary>
    public long? ShownAtRisk => IsCounted ? AtRisk : null;

    public double Low => Bound(1);

    public double High => Bound(-1);

    /// <summary>A 95 % limit by the log-log transformation, which stays between 0 and 1.</summary>
    private double Bound(int side) =>
        Error == 0 ? Survival : Math.Pow(Survival, Math.Exp(side * Inference.Z * Error / (Survival * -Math.Log(Survival))));
}

/// <summary>
/// A group's Kaplan-Meier curve on a grid, with Greenwood's standard errors. Only the order of events and censoring inside an interval is
/// unknown. There a censored row counts half, as in the actuarial estimate.
/// </summary>
internal sealed class SurvivalCurve
{
    /// <summary>R takes an estimate this close to one half as equal to it.</summary>
    private const double Tolerance = 1.5e-8;

    /// <summary>Whether any interval may have events before its end, whatever its <see cref="Exits"/> say.</summary>
    private readonly bool _isCoarse;

    private readonly double _start = 1;

    /// <param name="edges">The intervals' ends.</param>
    /// <param name="exits">One per interval, and one more for the rows beyond the last edge.</param>
    /// <param name="minAtRisk">The curve ends before fewer rows than this are at risk.</param>
    /// <param name="isNoisy">Whether the events at an edge come from noisy counts.</param>
    /// <param name="weights">
    /// The rows' weights by interval; null for none. Errors then come from the infinitesimal jackknife, as in R.
    /// </param>
    public SurvivalCurve(double[] edges, Exits[] exits, int minAtRisk, bool isNoisy, ExitWeights[]? weights = null)
    {
        bool isWeighted = weights is not null;
        weights ??= Array.ConvertAll(exits, ExitWeights.Of);
        Weights = weights;
        long rows = exits.Sum(n => n.All);
        double remaining = weights.Sum(w => w.Sums.Sum());
        double squares = weights.Sum(w => w.Squares.Sum());
        double survival = 1;
        double least = 1;
        double most = 1;
        double greenwood = 0;
        double influence = 0;
        _isCoarse = isNoisy;
        Points = edges is [0, ..] ? [] : [new SurvivalPoint(0, rows, default, 1, 0)];
        FirstInterval = Points.Count;
        foreach (var (edge, n, (w, w2)) in edges.Zip(exits, weights).Take(ShownIntervals(exits, minAtRisk)))
        {
            double exposed = remaining - (w[0] / 2);
            double atRisk = remaining - w[0] - w[1];
            double atEnd = n.EventsAtEnd == rows - n.Before ? 0 : 1 - (w[3] / atRisk);
            survival *= (1 - (w[1] / exposed)) * atEnd;
            least *= (1 - (w[1] / (remaining - w[0]))) * atEnd;
            most *= (1 - (w[1] / remaining)) * atEnd;

            // A row's influence on the log of the estimate: Greenwood's sum while it is at risk, less a jump at its event.
            double inside = w[1] / (exposed * (exposed - w[1]));
            double last = w[3] / (atEnd * atRisk * atRisk);
            double ofCensoredBefore = greenwood + (inside / 2);
            double ofEventBefore = greenwood + inside - (1 / (exposed - w[1]));
            influence += (w2[0] * Math.Pow(ofCensoredBefore, 2)) + (w2[1] * Math.Pow(ofEventBefore, 2));
            greenwood += inside + last;
            double ofEventAtEnd = greenwood - (1 / (atEnd * atRisk));
            influence += (w2[2] * greenwood * greenwood) + (w2[3] * Math.Pow(ofEventAtEnd, 2));
            remaining -= w.Sum();
            squares -= w2.Sum();
            double variance = isWeighted ? influence + (Math.Max(0, squares) * greenwood * greenwood) : greenwood;
            Points.Add(
                new SurvivalPoint(edge, rows - n.Before, n, survival, survival * Math.Sqrt(variance)) { Least = least, Most = most }
            );
            rows -= n.All;
        }

        IsExact = !isNoisy && Points.TrueForAll(point => point.Exits.Before == 0);
    }

    /// <summary>Other estimates at the times of a curve of all causes, such as a cumulative incidence, which starts at 0.</summary>
    public SurvivalCurve(SurvivalCurve allCauses, List<SurvivalPoint> estimates, double start = 0)
    {
        _isCoarse = allCauses._isCoarse;
        _start = start;
        Points = estimates;
        Weights = allCauses.Weights;
        FirstInterval = allCauses.FirstInterval;
        IsExact = allCauses.IsExact;
    }

    /// <summary>A pooled curve, of which only these points and the group's total weight are known.</summary>
    public SurvivalCurve(List<SurvivalPoint> steps, double totalWeight)
    {
        _isCoarse = true;
        _start = steps[0].Survival;
        Points = steps;
        Weights = [new ExitWeights([totalWeight], [])];
        FirstInterval = 1;
    }

    /// <summary>The first is at time 0.</summary>
    public List<SurvivalPoint> Points { get; }

    /// <summary>The weights of the rows that leave in each interval, also beyond the curve's end.</summary>
    public ExitWeights[] Weights { get; }

    /// <summary>The index of the point at the first interval's end: 0 if time 0 is an edge, and otherwise 1.</summary>
    public int FirstInterval { get; }

    public double TotalWeight => Weights.Sum(interval => interval.Sums.Sum());

    /// <summary>Whether every row that leaves the curve does so at a grid time.</summary>
    public bool IsExact { get; }

    /// <summary>The range of the median that the grid allows. An end is null if the curve stops before it.</summary>
    public (double? From, double? To) Median => ExactMedian ?? HalfRange(p => p.Least, p => p.Most);

    /// <summary>For a pooled curve, the median on the whole grid; null if the group is too small for that.</summary>
    public (double? From, double? To)? ExactMedian { get; init; }

    /// <summary>The median's 95 % interval (Brookmeyer and Crowley, Biometrics 38, 1982), widened to the grid.</summary>
    public (double? Low, double? High) MedianInterval => HalfRange(p => p.Low, p => p.High);

    /// <summary>The estimate before one of the <see cref="Points"/>.</summary>
    public double Before(int point) => point > 0 ? Points[point - 1].Survival : _start;

    /// <summary>The estimate at any time; null beyond the curve's end, or inside an interval that rows leave at unknown times.</summary>
    public SurvivalPoint? At(double time)
    {
        int next = Points.FindIndex(point => point.Time > time || Rounding.AreEqual(point.Time, time, TimeGrid.Error));
        if (next < 0 || Rounding.AreEqual(Points[next].Time, time, TimeGrid.Error))
        {
            return Points.ElementAtOrDefault(next);
        }

        return _isCoarse || Points[next].Exits.Before > 0 ? null : Points[next - 1] with { Time = time, AtRisk = Points[next].AtRisk };
    }

    /// <summary>Pools all rows beyond the curve's end in one cell, which leaves the curve as it is.</summary>
    public static long[] WithoutTail(long[] counts, int cells, int minAtRisk)
    {
        int end = cells * ShownIntervals([.. counts.Chunk(cells).Select(Exits.Of)], minAtRisk);
        long[] kept = [.. counts[..end], counts[end..].Sum(), .. new long[counts.Length]];
        return kept[..counts.Length];
    }

    private static int ShownIntervals(Exits[] exits, int minAtRisk)
    {
        long remaining = exits.Sum(n => n.All);
        for (int interval = 0; interval < exits.Length; interval++)
        {
            long atRisk = remaining - exits[interval].Before;
            if (atRisk < minAtRisk)
            {
                return interval;
            }

            remaining -= exits[interval].All;
        }

        return exits.Length;
    }

    /// <summary>The earliest time at which a lower curve can fall to one half, and the latest for an upper one.</summary>
    private (double?, double?) HalfRange(Func<SurvivalPoint, double> lower, Func<SurvivalPoint, double> upper) =>
        (HalfOf(lower, isEarliest: true), HalfOf(upper, isEarliest: false));

    /// <summary>When a curve falls to one half. As in R, that is the middle of a stretch at exactly one half.</summary>
    private double? HalfOf(Func<SurvivalPoint, double> curve, bool isEarliest)
    {
        int reached = Points.FindIndex(point => curve(point) <= 0.5 + Tolerance);
        int passed = Points.FindIndex(point => curve(point) < 0.5 - Tolerance);
        if (reached < 0 || passed < 0)
        {
            return reached >= 0 && isEarliest ? TimeOf(reached) : null;
        }

        return (TimeOf(reached) + TimeOf(passed)) / 2;

        double TimeOf(int point)
        {
            // Events inside an interval can be as early as its start.
            bool mayFallInside = point > 0 && (_isCoarse || Points[point].Exits.EventsBefore > 0);
            return Points[isEarliest && mayFallInside ? point - 1 : point].Time;
        }
    }
}
