using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>The steps of pooled curves. It holds no count, so it may be stored.</summary>
/// <param name="Edges">The grid's index of each step's end.</param>
/// <param name="Shown">By group and cause: the number of steps that its curve has.</param>
/// <param name="Counted">By group: the steps after which the number at risk is shown.</param>
/// <param name="WithMedian">The groups that are large enough for an exact median.</param>
/// <param name="Length">A round number of the grid's edges, beyond which no group has m rows at risk.</param>
/// <param name="IsTruncated">Whether a group has more than m rows at risk beyond the whole grid.</param>
internal sealed record PooledSteps(int[] Edges, int[][] Shown, int[][] Counted, int[] WithMedian, int Length, bool IsTruncated);

/// <summary>
/// Chooses the edges of pooled curves from exact counts, which only the coordinator sees. A new edge lies at least m events from every
/// edge that the sites have logged, so all curves on a time column together place no event closer than among m persons' times.
/// </summary>
internal sealed class StepChoice
{
    /// <summary>As for a quartile, a group needs this multiple of m persons for an exact median.</summary>
    public const int MedianFactor = 4;

    /// <summary>The position before the first interval. Any other is that of an interval's end.</summary>
    private const int Start = -1;

    private readonly ExitCells _cells;
    private readonly int _minRows;
    private readonly double[] _personCells;

    /// <summary>Running sums by group, kind and position.</summary>
    private readonly double[][][] _rows;

    /// <inheritdoc cref="_rows"/>
    private readonly double[][][] _persons;

    /// <param name="cells">The table.</param>
    /// <param name="rows">Its rows.</param>
    /// <param name="persons">Its persons, as <see cref="ExitCells.CountPersons"/> counts them.</param>
    /// <param name="minRows">The minimum count m.</param>
    public StepChoice(ExitCells cells, double[] rows, double[] persons, int minRows)
    {
        _cells = cells;
        _minRows = minRows;
        _personCells = persons;
        _rows = RunningSums(rows);
        _persons = RunningSums(persons);
    }

    private int End => _cells.Intervals - 1;

    private IEnumerable<int> Groups => Enumerable.Range(0, _cells.Groups);

    private IEnumerable<int> Kinds => Enumerable.Range(0, 1 + _cells.Causes);

    /// <summary>Numbers the places of a logged edge in order: 2i inside the grid's interval i, and 2i + 1 at its end.</summary>
    public static int PlaceOf(TimeGrid grid, double edge)
    {
        int found = Rounding.Search(grid.Edges, edge, TimeGrid.Error);
        return found < 0 ? 2 * ~found : (2 * found) + 1;
    }

    /// <param name="chosen">The times to prefer, ascending.</param>
    /// <param name="logged">The <see cref="PlaceOf"/> of each edge that any site has logged, ascending.</param>
    /// <param name="agreed">Those that all sites have logged. Another may be left from a question that was never answered.</param>
    public PooledSteps Choose(double[] chosen, int[] logged, int[] agreed)
    {
        int[] preferred = EdgesAt(Thinned(chosen).Select(time => PlaceOf(_cells.Grid, time)));
        int[] round = EdgesAt(_cells.Grid.RoundTimes.Select(time => PlaceOf(_cells.Grid, time)).Concat(logged));
        var distant = round.Union(preferred).Where(edge => IsFarFrom(logged, edge));
        int[] usable = [.. distant.Union(EdgesAt(agreed)).Order()];

        List<int> edges = [];
        int[][] shown = [.. Groups.Select(_ => new int[_cells.Causes])];
        List<Curve> going = [.. AllCurves()];
        while (going is not [])
        {
            int from = edges is [.., var last] ? last : Start;
            int[] later = Array.FindAll(usable, edge => edge > from);
            if (NextEdge(going, from, later, preferred) is { } next)
            {
                edges.Add(next);
                going.ForEach(curve => shown[curve.Group][curve.Kind - 1]++);
            }
            else
            {
                // A sparse curve may allow only one late edge, which must not cost the others all of theirs.
                going.Remove(going.MinBy(curve => later.Count(edge => Allows(curve, from, edge))));
            }
        }

        int[][] counted = [.. Groups.Select(group => CountedSteps(group, edges, shown[group]).ToArray())];
        int[] withMedian = [.. Groups.Where(group => Sum(_persons, group, Start, End) >= MedianFactor * _minRows)];
        bool isTruncated = Groups.Any(group => Sum(_rows, group, End - 1, End) > _minRows);
        return new PooledSteps([.. edges], shown, counted, withMedian, NeededLength(), isTruncated);
    }

    /// <summary>The edges among some places, apart from time 0.</summary>
    private static int[] EdgesAt(IEnumerable<int> places)
    {
        var atEdges = places.Where(place => place > 1 && place % 2 == 1);
        return [.. atEdges.Select(place => place / 2)];
    }

    private static double Sum(double[][][] sums, Curve curve, int from, int to)
    {
        double[] cumulated = sums[curve.Group][curve.Kind];
        return cumulated[to + 1] - cumulated[from + 1];
    }

    private double Sum(double[][][] sums, int group, int from, int to)
    {
        var curves = Kinds.Select(kind => new Curve(group, kind));
        return curves.Sum(curve => Sum(sums, curve, from, to));
    }

    private IEnumerable<Curve> AllCurves()
    {
        var events = Kinds.Skip(1);
        return Groups.SelectMany(_ => events, (group, kind) => new Curve(group, kind));
    }

    /// <summary>Among close times, the first one with enough events before it would be the time of a person's event.</summary>
    private IEnumerable<double> Thinned(double[] chosen)
    {
        double earliest = 0;
        foreach (double time in chosen)
        {
            if (time >= earliest)
            {
                earliest = time + Math.Min(time / 10, _cells.Grid.RoundTimes[0]);
                yield return time;
            }
        }
    }

    private bool IsFarFrom(int[] logged, int edge)
    {
        int own = (2 * edge) + 1;
        int before = Array.FindLastIndex(logged, place => place < own);
        int after = Array.FindIndex(logged, place => place > own);
        bool isFarFromEarlier = before < 0 || HasEnough(logged[before] / 2, edge);
        return isFarFromEarlier && (after < 0 || HasEnough(edge, (logged[after] - 1) / 2));

        bool HasEnough(int from, int to) => AllCurves().Sum(curve => Sum(_persons, curve, from, to)) >= _minRows;
    }

    /// <summary>The first edge that ends a step, and still lets the next preferred one do so.</summary>
    private int? NextEdge(List<Curve> curves, int from, int[] later, int[] preferred)
    {
        int[] possible = Array.FindAll(later, edge => IsStep(from, edge));
        int goal = possible.FirstOrDefault(preferred.Contains, Start);
        return possible is [] ? null : possible.First(edge => goal == Start || edge == goal || IsStep(edge, goal));

        bool IsStep(int first, int last) =>
            curves.TrueForAll(curve => Allows(curve, first, last)) && curves.Exists(curve => Sum(_rows, curve, first, last) > 0);
    }

    /// <summary>The total less the steps gives the later events, so those must be enough too.</summary>
    private bool Allows(Curve curve, int from, int to)
    {
        double atEdge = Kinds.Sum(kind => _cells.AtEnd(_personCells, curve.Group, to, kind));
        bool hasEnoughAtRisk = atEdge + Sum(_persons, curve.Group, to, End) >= _minRows;
        return hasEnoughAtRisk && IsEnoughOrNone(curve, from, to) && IsEnoughOrNone(curve, to, End);
    }

    private bool IsEnoughOrNone(Curve curve, int from, int to) =>
        IsEnoughOrNone(Sum(_rows, curve, from, to), Sum(_persons, curve, from, to));

    private bool IsEnoughOrNone(double rows, double persons) => rows == 0 || persons >= _minRows;

    /// <summary>Two numbers at risk give the rows that have left between them without being in a step.</summary>
    private IEnumerable<int> CountedSteps(int group, List<int> edges, int[] shown)
    {
        double rows = 0;
        double persons = 0;
        for (int step = 0; step < shown.Max(); step++)
        {
            int from = step == 0 ? Start : edges[step - 1];
            int to = edges[step];
            foreach (int kind in Kinds.Where(kind => kind == ExitCells.Censored || step >= shown[kind - 1]))
            {
                rows += Sum(_rows, new Curve(group, kind), from, to);
                persons += Sum(_persons, new Curve(group, kind), from, to);
            }

            bool leavesEnough = IsEnoughOrNone(Sum(_rows, group, to, End), Sum(_persons, group, to, End));
            if (leavesEnough && IsEnoughOrNone(rows, persons) && IsEnoughOrNone(new Curve(group, ExitCells.Censored), to, End))
            {
                rows = 0;
                persons = 0;
                yield return step;
            }
        }
    }

    /// <summary>A power of two, because the exact length would be the time of a group's m-th last person.</summary>
    private int NeededLength()
    {
        int length = 1;
        while (length < End && Groups.Any(group => Sum(_rows, group, length - 1, End) >= _minRows))
        {
            length *= 2;
        }

        return Math.Min(length, End);
    }

    private double[][][] RunningSums(double[] values)
    {
        return [.. Groups.Select(group => Kinds.Select(kind => SumsOf(group, kind)).ToArray())];

        double[] SumsOf(int group, int kind)
        {
            double[] sums = new double[_cells.Intervals + 1];
            for (int interval = 0; interval < _cells.Intervals; interval++)
            {
                sums[interval + 1] = sums[interval] + _cells.In(values, group, interval, kind);
            }

            return sums;
        }
    }

    /// <summary>One group's exits of one kind.</summary>
    private readonly record struct Curve(int Group, int Kind);
}
