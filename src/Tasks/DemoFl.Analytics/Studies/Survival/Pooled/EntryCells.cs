using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The rows that enter a curve: by group, by interval, and by whether they do so inside it or at its end.</summary>
/// <param name="outcome">The times of entry.</param>
/// <param name="by">The groups; null for one.</param>
/// <param name="grid">The intervals. A further one has the rows beyond them.</param>
internal sealed class EntryCells(SurvivalOutcome outcome, RowExpression? by, TimeGrid grid)
{
    public int Count => (by?.Levels.Length ?? 1) * OfGroup;

    private int OfGroup => 2 * (grid.Edges.Length + 1);

    public IEnumerable<long> CountRows(StudyRows rows) => rows.Tabulate(new Tabulation([], new string[Count], Classify), withNoise: false);

    /// <summary>Each group's part of the total.</summary>
    public GroupEntries[] In(double[] counts) => [.. counts.Chunk(OfGroup).Select(own => new GroupEntries(own))];

    private Func<int, int> Classify(StudyRows rows)
    {
        double[] starts = outcome.StartsOf(rows)!;
        double[] groups = by is null ? new double[rows.Count] : rows[by];
        return row =>
        {
            int found = Rounding.Search(grid.Edges, starts[row], TiedTimes.Tolerance);
            int place = found < 0 ? 2 * ~found : (2 * found) + 1;
            return double.IsNaN(groups[row]) ? -1 : ((int)groups[row] * OfGroup) + place;
        };
    }
}

/// <summary>One group's <see cref="EntryCells"/>. A row is at risk only after its entry.</summary>
internal sealed class GroupEntries
{
    /// <summary>The rows in each cell and in all later ones.</summary>
    private readonly double[] _fromCell;

    public GroupEntries(double[] cells)
    {
        _fromCell = new double[cells.Length + 1];
        for (int cell = cells.Length - 1; cell >= 0; cell--)
        {
            _fromCell[cell] = _fromCell[cell + 1] + cells[cell];
        }
    }

    public double All => _fromCell[0];

    /// <summary>The rows that enter after an edge.</summary>
    public double After(int edge) => _fromCell[(2 * edge) + 2];

    /// <summary>Whether an event occurs among few rows at risk, while enough are still to enter.</summary>
    public bool StartsThin(SurvivalCurve fromStart, int minRows)
    {
        return fromStart.Points.Where(IsThin).Any();

        bool IsThin(SurvivalPoint point, int edge)
        {
            double atRisk = point.AtRisk + point.Exits.Before - _fromCell[(2 * edge) + 1];
            return point.Exits.EventsBefore + point.Exits.EventsAtEnd > 0 && atRisk < minRows && After(edge) >= minRows;
        }
    }

    /// <summary>Corrects a curve that has all rows at risk from the start. A row that enters inside an interval counts half there.</summary>
    public SurvivalCurve Correct(SurvivalCurve fromStart)
    {
        List<SurvivalPoint> points = [];
        double survival = 1;
        double greenwood = 0;
        foreach (var (edge, point) in fromStart.Points.Index())
        {
            var exits = point.Exits;
            double inside = _fromCell[2 * edge] - _fromCell[(2 * edge) + 1];
            double atRisk = point.AtRisk - _fromCell[(2 * edge) + 1];
            Step(exits.EventsBefore, atRisk + exits.Before - ((inside + exits.CensoredBefore) / 2));
            Step(exits.EventsAtEnd, atRisk);
            points.Add(new SurvivalPoint(point.Time, (long)atRisk, exits, survival, survival * Math.Sqrt(greenwood)));
        }

        return new SurvivalCurve(fromStart, points, start: 1);

        void Step(long events, double exposed)
        {
            if (events > 0)
            {
                double survivors = Math.Max(0, exposed - events);
                survival *= survivors / (survivors + events);
                greenwood += events / ((survivors + events) * survivors);
            }
        }
    }
}
