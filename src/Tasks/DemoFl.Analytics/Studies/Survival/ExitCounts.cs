using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Counts the events and censored rows of each group by interval, and makes curves of them.</summary>
/// <param name="study">The question.</param>
/// <param name="outcome">The times and events.</param>
/// <param name="by">The groups; null for one.</param>
/// <param name="grid">The intervals.</param>
internal sealed class ExitCounts(Study study, SurvivalOutcome outcome, RowExpression? by, TimeGrid grid)
{
    private readonly int[] _groups = [.. Enumerable.Range(0, by?.Levels.Length ?? 1)];

    private readonly int _cells = grid.HoldsAllTimes ? Exits.Cells / 2 : Exits.Cells;

    /// <summary>Curves on the whole grid, for level audited.</summary>
    /// <param name="weight">The rows' weights; null for none.</param>
    public async Task<SurvivalCurve[]> CurvesAsync(RowExpression? weight)
    {
        double[][] edges = study.Counts.CountsPersons ? await EdgesWithEnoughAtRiskAsync() : Array.ConvertAll(_groups, _ => grid.Edges);
        long[][] counts = await CountInPagesAsync(edges);
        var curves = new List<SurvivalCurve>();
        foreach (var (group, cells) in counts.Index())
        {
            var weights = weight is null ? null : await WeighAsync(group, edges[group], cells, weight);
            curves.Add(new SurvivalCurve(edges[group], ExitsIn(cells), study.MinRows, isNoisy: false, weights));
        }

        return [.. curves];
    }

    /// <summary>
    /// Curves whose intervals have enough events, for level strict. The few events at an edge are counted only with noise.
    /// </summary>
    /// <param name="causes">The kinds of event, each of which needs enough in every interval.</param>
    /// <param name="chosen">The edges to keep in preference to others.</param>
    public async Task<SurvivalCurve[]> MergedCurvesAsync(CountedCause[] causes, double[] chosen)
    {
        double[][] edges = await new MergedEdges(study, grid, causes, chosen, IntervalsOf).ChooseAsync(_groups);
        study.CurveEdges.Declare(edges.SelectMany(ofGroup => ofGroup));
        var exits = Array.ConvertAll(await CountAsync(edges), ExitsIn);
        var atEdges = _groups.Select(g =>
            outcome.EventsOf(IntervalsOf(g, edges[g])).Where(outcome.Time, "at the edge", t => IsEdge(edges[g], t))
        );
        long[][] eventsAtEdges = await study.Cells.EstimateAsync([.. atEdges]);
        exits = [.. exits.Zip(eventsAtEdges, (group, atEnd) => group.Zip(atEnd, Split).ToArray())];
        return [.. edges.Zip(exits, (kept, counts) => new SurvivalCurve(kept, counts, study.MinRows, isNoisy: true))];
    }

    /// <summary>One cause's events at each point of each group's curve. Those beyond its end are not counted.</summary>
    public async Task<CauseEvents[][]> EventsAsync(SurvivalOutcome cause, SurvivalCurve[] curves, RowExpression? weight)
    {
        Tabulation[] tables = [.. curves.Select(TableOf)];
        var events = new List<CauseEvents[]>();
        foreach (var (table, counts) in tables.Zip(await study.Cells.CountAsync(tables)))
        {
            if (weight is null)
            {
                events.Add(Array.ConvertAll(counts, n => new CauseEvents(n, n, n)));
                continue;
            }

            double[] sums = await study.Sums.SumAsync(2 * counts.Length, rows => WeightsIn(table, rows, weight));
            var weighted = counts.Zip(sums.Chunk(2), (n, own) => new CauseEvents(n, own[0], own[1]));
            events.Add([.. weighted]);
        }

        return [.. events];

        // If 0 is no edge, the first point has no interval, and events at 0 belong to the second.
        Tabulation TableOf(SurvivalCurve curve, int group)
        {
            double[] edges = [.. curve.Points.Select((point, i) => i < curve.FirstInterval ? -1 : point.Time)];
            return cause.EventsOf(IntervalsOf(group, edges)).Only([.. edges.Select(_ => true), false]);
        }
    }

    private static double[] WeightsIn(Tabulation table, StudyRows rows, RowExpression weight)
    {
        var cellOf = table.Classify(rows);
        double[] sums = new double[2 * table.Labels.Length];
        foreach (var (row, value) in rows[weight].Index())
        {
            if (cellOf(row) is >= 0 and int cell)
            {
                sums[2 * cell] += value;
                sums[(2 * cell) + 1] += value * value;
            }
        }

        return sums;
    }

    private static bool IsEdge(double[] edges, double time) => Rounding.Search(edges, time, TiedTimes.Tolerance) >= 0;

    /// <summary>Each group's edges at which at least m persons are at risk. The counts are not kept.</summary>
    private async Task<double[][]> EdgesWithEnoughAtRiskAsync()
    {
        long[][] lengths = await study.Cells.CountAsync(Array.ConvertAll(_groups, LastExitsOf));
        return Array.ConvertAll(lengths, length => grid.Edges.Take((int)length[0]).ToArray());
    }

    /// <summary>A group's persons by the number of edges that their longest time reaches.</summary>
    private Tabulation LastExitsOf(int group)
    {
        var intervals = IntervalsOf(group, grid.Edges);
        return intervals with { Classify = Classify, Redact = counts => [EdgesReached(counts), .. new long[counts.Length - 1]] };

        // Rows are sorted by descending time, so a person's first row in the group is their longest.
        Func<int, int> Classify(StudyRows rows)
        {
            var intervalOf = intervals.Classify(rows);
            double[] times = outcome.ValuesOf(rows).Times;
            var firstInGroup = rows.Persons?.FirstInCells(1, row => Math.Min(0, intervalOf(row)));
            var longest = firstInGroup?.Select(first => first.Index).ToHashSet();
            return row =>
            {
                int interval = longest is null || longest.Contains(row) ? intervalOf(row) : -1;
                return interval >= 0 && IsEdge(grid.Edges, times[row]) ? interval + 1 : interval;
            };
        }

        long EdgesReached(long[] counts)
        {
            int edges = counts.Length;
            for (long atRisk = 0; edges > 0 && atRisk < study.MinRows; edges--)
            {
                atRisk += counts[edges - 1];
            }

            return edges;
        }
    }

    /// <summary>Moves events to the interval's end. Within the noise of none or all, it is none or all.</summary>
    private Exits Split(Exits exits, long noisy)
    {
        long all = exits.EventsBefore;
        long nearest = 2 * noisy > all ? all : 0;
        long atEnd = study.SmallCells.IsSome(Math.Abs(noisy - nearest)) ? Math.Clamp(noisy, 0, all) : nearest;
        return exits with { EventsBefore = all - atEnd, EventsAtEnd = atEnd };
    }

    /// <summary>
    /// Counts a grid that is too long for one round. A group's next page is asked for only while m of its rows are at risk, so that the
    /// rows beyond its curve's end stay in one cell.
    /// </summary>
    private async Task<long[][]> CountInPagesAsync(double[][] edges)
    {
        const int Page = TimeGrid.MaxExactIntervals + SurvivalAnalysis.MaxTimes + 1;
        long[][] counts = await CountAsync(Array.ConvertAll(edges, all => all.Take(Page).ToArray()));
        foreach (int group in _groups)
        {
            for (int first = Page; first < edges[group].Length && AtRiskAfter(counts[group]) >= study.MinRows; first += Page)
            {
                // The page's first interval has all earlier rows, and keeps them out of the others.
                var page = ExitsOf(group, [.. edges[group].Skip(first - 1).Take(Page + 1)], _cells);
                long[] further = (await study.Cells.CountAsync(page))[0];
                counts[group] = [.. counts[group][..^_cells], .. further[_cells..]];
            }

            int uncounted = ((edges[group].Length + 1) * _cells) - counts[group].Length;
            counts[group] = [.. counts[group], .. new long[uncounted]];
        }

        return counts;

        long AtRiskAfter(long[] counted) => counted[^_cells..].Sum();
    }

    private Task<long[][]> CountAsync(double[][] edges) =>
        study.Cells.CountAsync(Array.ConvertAll(_groups, group => ExitsOf(group, edges[group], _cells)));

    private Exits[] ExitsIn(long[] counts) => [.. counts.Chunk(_cells).Select(Exits.Of)];

    /// <summary>The weights and their squares in the cells that have rows. The last of these has all rows beyond the curve's end.</summary>
    private async Task<ExitWeights[]> WeighAsync(int group, double[] edges, long[] counts, RowExpression weight)
    {
        int[] used = [.. Enumerable.Range(0, counts.Length).Where(cell => counts[cell] > 0)];
        double[] sums = await study.Sums.SumAsync(2 * used.Length, rows =>
        {
            var cellOf = ExitsOf(group, edges, _cells).Classify(rows);
            double[] weights = rows[weight];
            var own = new double[2 * used.Length];
            for (int row = 0; row < rows.Count; row++)
            {
                int cell = cellOf(row);
                if (cell < 0)
                {
                    continue;
                }

                int at = Array.BinarySearch(used, Math.Min(cell, used[^1]));
                if (at >= 0)
                {
                    own[2 * at] += weights[row];
                    own[(2 * at) + 1] += weights[row] * weights[row];
                }
            }

            return own;
        });
        ExitWeights[] all = [.. counts.Chunk(_cells).Select(_ => NoWeights())];
        foreach (var (at, cell) in used.Index())
        {
            var interval = all[cell / _cells];
            int exit = Exits.Cells - _cells + (cell % _cells);
            interval.Sums[exit] = sums[2 * at];
            interval.Squares[exit] = sums[(2 * at) + 1];
        }

        return all;

        static ExitWeights NoWeights() => new(new double[Exits.Cells], new double[Exits.Cells]);
    }

    /// <summary>The cells of <see cref="Exits"/> for each interval.</summary>
    private Tabulation ExitsOf(int group, double[] edges, int cells)
    {
        var intervals = IntervalsOf(group, edges);
        string[] labels = [.. intervals.Labels.SelectMany(label => Enumerable.Repeat(label, cells))];
        return new Tabulation([outcome.Event, .. intervals.Variables], labels, Classify)
        {
            Redact = counts => SurvivalCurve.WithoutTail(counts, cells, study.MinRows),
        };

        Func<int, int> Classify(StudyRows rows)
        {
            var intervalOf = intervals.Classify(rows);
            var (times, events) = outcome.ValuesOf(rows);
            return row =>
            {
                int interval = intervalOf(row);
                return interval < 0 ? -1 : (interval * cells) + CellOf(times[row], events[row] == 1);
            };
        }

        // A group without edges may have too few events to count them.
        int CellOf(double time, bool isEvent)
        {
            bool mayCountExactly = !study.IsStrict || !isEvent;
            bool isApart = cells == Exits.Cells && mayCountExactly && IsEdge(edges, time);
            return (isApart ? 2 : 0) + (isEvent && edges is not [] ? 1 : 0);
        }
    }

    private Tabulation IntervalsOf(int group, double[] edges)
    {
        var all = new Tabulation([outcome.Time], [.. edges.Select(edge => $"{edge}"), "later"], rows =>
        {
            double[] times = outcome.ValuesOf(rows).Times;
            return row =>
            {
                int found = Rounding.Search(edges, times[row], TiedTimes.Tolerance);
                return found < 0 ? ~found : found;
            };
        });
        return by is null ? all : all.InGroup(by, group);
    }
}
