using System.Globalization;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The public times at which curves are estimated.</summary>
/// <param name="Step">The spacing.</param>
/// <param name="Edges">The ends of the intervals, ascending. An interval includes its end.</param>
internal sealed record TimeGrid(double Step, double[] Edges)
{
    /// <summary>The relative error of a grid time, which has 14 digits. A time of 1/12 is on the grid of that step.</summary>
    public const double Error = 1e-13;

    /// <summary>The most intervals at level strict.</summary>
    public const int MaxCoarseIntervals = 1_000;

    /// <summary>
    /// The most intervals of a grid that holds every time: over 30 years in days. They need half as many cells as others.
    /// </summary>
    public const int MaxExactIntervals = 11_500;

    /// <summary>A hazard ratio has no other grid to fall back on, so it may take several rounds: 575 months with two decimals.</summary>
    private const int MaxPagedIntervals = 5 * MaxExactIntervals;

    private const int MaxIntervals = MaxExactIntervals / 2;

    /// <summary>Visits and rounded numbers, descending.</summary>
    private static readonly double[] LongUnits =
    [
        86_400,
        3_600,
        1_000,
        365.25,
        365,
        180,
        100,
        90,
        60,
        30.4375,
        30,
        28,
        24,
        21,
        14,
        12,
        10,
        7,
        6,
        5,
        4,
        3,
        2,
        1,
    ];

    /// <summary>The numbers of parts into which a unit is divided, such as the days of a year, ascending.</summary>
    private static readonly double[] Divisions = [2, 4, 7, 10, 12, 24, 30, 365 / 12.0, 30.4375, 30.44, 52, 60, 100, 365, 365.25, 1_000];

    /// <summary>The units in which times are recorded, descending.</summary>
    private static readonly double[] Units = [.. LongUnits, .. Divisions.Select(parts => 1 / parts)];

    /// <summary>Whether every time up to the last edge is known to be an edge.</summary>
    public bool HoldsAllTimes { get; init; }

    /// <summary>The evenly spaced times at which pooled curves may have a step; empty for other curves.</summary>
    public double[] RoundTimes { get; init; } = [];

    /// <summary>The grid with the given step, or else the coarsest one that holds every time, or else one of round steps.</summary>
    /// <param name="study">The question.</param>
    /// <param name="time">The variable.</param>
    /// <param name="step">The analyst's step, if any.</param>
    /// <param name="chosen">Further edges.</param>
    public static async Task<TimeGrid> OfAsync(Study study, RowExpression time, double? step, double[] chosen)
    {
        var moments = (await GroupMoments.OfAsync(study.Sums, [time], Tabulation.Of()))[0][0];
        int mostExact = study.State.Question.HazardRatio ? MaxPagedIntervals : MaxExactIntervals;
        double? unit = await UnitAsync(study, time, step is { } given ? [given] : Units, mostExact);
        double round = RoundStep(study, moments);
        bool isExact = unit is not null && !study.IsStrict;
        bool hasGivenStep = step is not null;

        if (isExact)
        {
            step ??= unit;
        }
        else
        {
            // Every interval adds noise at level strict, so only visits, and not days, decide its grid.
            step ??= unit >= round / 6 ? unit * Math.Max(1, Math.Round(round / unit.Value)) : round;
        }

        // By Chebyshev's inequality, fewer than m rows lie beyond this, and a curve ends before them.
        double last = moments.Mean + Math.Sqrt(moments.Squares / study.MinRows);
        int intervals = study.IsStrict
            ? CoarseIntervals(moments, step!.Value)
            : (int)Math.Clamp((last / step!.Value) + 2, 1, isExact ? mostExact : MaxIntervals);
        double[] edges = [0, .. Multiples(step.Value, intervals)];
        var offGrid = chosen.Where(t => Rounding.Search(edges, t, Error) < 0);
        var further = offGrid.Where(t => t < edges[^1] || study.IsStrict);
        var grid = new TimeGrid(step.Value, [.. edges.Concat(further).Order()]) { HoldsAllTimes = isExact };
        return study.Analysis.PoolsSteps ? grid.WithRoundTimes(HorizonOf(moments), hasGivenStep) : grid;
    }

    /// <summary>
    /// Adds 20 to 50 round times within the usual range. Other rows can lead to another spacing, so a fine grid also gets the tenths
    /// between them, among which the edges of earlier curves lie.
    /// </summary>
    private TimeGrid WithRoundTimes(double horizon, bool hasGivenStep)
    {
        double round = NiceBinEdges.Between(0, horizon, 20)[1];
        int count = (int)(4 * horizon / round);
        if (hasGivenStep || (HoldsAllTimes && Step >= round / 10))
        {
            return this with { RoundTimes = Multiples(Step * Math.Max(1, Math.Ceiling((round / Step) - 1e-9)), count) };
        }

        var within = Multiples(round / 10, 10 * count).Where(time => time < Edges[^1]);
        var tenths = within.Where(time => Rounding.Search(Edges, time, Error) < 0);
        return this with { Edges = [.. Edges.Concat(tenths).Order()], RoundTimes = Multiples(round, count) };
    }

    /// <summary>A round step for the usual range of the times. At level strict it is coarse, because every interval adds noise.</summary>
    private static double RoundStep(Study study, GroupMoments time)
    {
        int intervals = study.IsStrict ? (int)Math.Clamp(Math.Sqrt(study.Counts.Rows) / 3, 5, 50) : 250;
        return NiceBinEdges.Between(0, HorizonOf(time), intervals)[1];
    }

    /// <summary>The intervals at level strict.</summary>
    private static int CoarseIntervals(GroupMoments time, double step) =>
        (int)Math.Clamp(2 * HorizonOf(time) / step, 1, MaxCoarseIntervals);

    /// <summary>Rounding through text makes 12 steps of 365/12 exactly 365.</summary>
    public static double[] Multiples(double step, int count)
    {
        var invariant = CultureInfo.InvariantCulture;
        var texts = Enumerable.Range(1, count).Select(i => (i * step).ToString("G14", invariant));
        return [.. texts.Select(text => double.Parse(text, invariant))];
    }

    private static double HorizonOf(GroupMoments time) => Math.Abs(time.Mean) + (2 * time.StandardDeviation);

    /// <summary>The first unit of which all times are multiples, and whose grid is long enough. The counts are not kept.</summary>
    private static async Task<double?> UnitAsync(Study study, RowExpression time, double[] units, int intervals)
    {
        List<(Tabulation, Func<long, bool>)> tests = [];
        foreach (double unit in units)
        {
            var offGrid = Tabulation.Of().Where(time, $"off {unit}", t => !IsMultiple(t, unit));
            var beyondGrid = Tabulation.Of().Where(time, $"beyond {unit}", t => t > unit * intervals);
            tests.Add((offGrid, n => !study.SmallCells.IsSome(n)));
            tests.Add((beyondGrid, n => n < study.MinRows));
        }

        bool[][] passed = await study.Cells.TestAsync([.. tests]);
        foreach (var (i, unit) in units.Index())
        {
            bool holdsAllTimes = passed[2 * i][0];
            bool isLongEnough = passed[(2 * i) + 1][0];
            if (holdsAllTimes && isLongEnough)
            {
                return unit;
            }
        }

        return null;
    }

    private static bool IsMultiple(double time, double unit) =>
        Rounding.AreEqual(time, Math.Round(time / unit) * unit, TiedTimes.Tolerance / 4);
}
