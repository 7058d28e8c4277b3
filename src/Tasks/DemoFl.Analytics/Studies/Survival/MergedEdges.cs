using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>Chooses the edges of curves at level strict, from noisy counts, so that every interval has enough events.</summary>
/// <param name="study">The question.</param>
/// <param name="grid">The edges to choose from.</param>
/// <param name="causes">The kinds of event, each of which needs enough in every interval.</param>
/// <param name="chosen">The edges to keep in preference to others.</param>
/// <param name="intervalsOf">The table of a group's rows by the intervals between some edges.</param>
internal sealed class MergedEdges(
    Study study,
    TimeGrid grid,
    CountedCause[] causes,
    double[] chosen,
    Func<int, double[], Tabulation> intervalsOf
)
{
    /// <summary>Each group's edges; none for a group with too few events.</summary>
    public async Task<double[][]> ChooseAsync(int[] groups)
    {
        var intervals = groups.SelectMany(group =>
            causes.Select(cause => cause.Outcome.EventsOf(intervalsOf(group, grid.Edges)) with { MergedUpTo = study.MinRows })
        );
        long[][] screened = await study.Cells.ScreenAsync([.. intervals]);
        long[][][] noisy = [.. screened.Chunk(causes.Length)];
        double[][] edges = [.. noisy.Select(Merged)];
        foreach (int group in groups)
        {
            if (edges[group] is [] && Array.TrueForAll(causes, cause => cause.Events[group] is not null))
            {
                edges[group] = await OneEdgeAsync(noisy[group], group);
            }
        }

        return edges;
    }

    private bool IsChosen(double edge) => Rounding.Search(chosen, edge, TimeGrid.Error) >= 0;

    /// <summary>
    /// Keeps the edges with enough events since the last kept one and up to the next: first the chosen ones, then others.
    /// </summary>
    private double[] Merged(long[][] noisy, int group)
    {
        long?[] totals = Array.ConvertAll(causes, cause => cause.Events[group]);
        if (totals.Contains(null))
        {
            return [];
        }

        var ends = Enumerable.Range(1, grid.Edges.Length);
        var preferred = Keep(ends.Where(end => IsChosen(grid.Edges[end - 1])), []);
        return [.. Keep(ends, preferred).Select(end => grid.Edges[end - 1])];

        List<int> Keep(IEnumerable<int> candidates, List<int> required)
        {
            var kept = new List<int>();
            foreach (int end in candidates)
            {
                int next = required.Find(other => other >= end);
                bool leavesEnough = next > 0 ? HasEnough(end, next) : HasEnoughFrom(end);
                if (next == end || (HasEnough(kept.LastOrDefault(), end) && leavesEnough))
                {
                    kept.Add(end);
                }
            }

            return kept;
        }

        bool HasEnough(int first, int end) =>
            Array.TrueForAll(noisy, counts => study.SmallCells.IsEnough(counts[first..end].Sum(), end - first));

        bool HasEnoughFrom(int end)
        {
            // The total counts rows.
            if (study.Counts.CountsPersons)
            {
                return HasEnough(end, noisy[0].Length);
            }

            var remaining = noisy.Zip(totals, (counts, total) => total!.Value - counts[..end].Sum());
            return remaining.All(events => study.SmallCells.IsEnough(events, end));
        }
    }

    /// <summary>
    /// One edge, or none, for a group without any. A sum over intervals has the noise of them all, so the most promising edge is
    /// screened again with one count on each side.
    /// </summary>
    private async Task<double[]> OneEdgeAsync(long[][] noisy, int group)
    {
        var candidates = grid.Edges.Select((edge, i) => (Edge: edge, Fewest: FewestAround(end: i + 1)));
        var (best, _) = candidates.MaxBy(candidate =>
            (IsChosen(candidate.Edge) && study.SmallCells.IsEnough(candidate.Fewest), candidate.Fewest)
        );
        long[][] verdicts = await study.Cells.ScreenAsync(Array.ConvertAll(causes, SidesOf));
        return Array.Exists(verdicts, sides => sides.Contains(0)) ? [] : [best];

        Tabulation SidesOf(CountedCause cause) =>
            cause.Outcome.EventsOf(intervalsOf(group, [best])) with
            {
                Redact = sides => AreEnough(sides, cause.Events[group]!.Value) ? [1, 1] : [0, 0],
            };

        bool AreEnough(long[] sides, long total) =>
            study.SmallCells.SplitsTotals
                ? study.SmallCells.IsEnoughInBoth(sides[0], sides[1], total)
                : Array.TrueForAll(sides, n => study.SmallCells.IsEnough(n));

        long FewestAround(int end) => noisy.Zip(causes, (counts, cause) => SmallerSide(counts, cause, end)).Min();

        long SmallerSide(long[] counts, CountedCause cause, int end)
        {
            long before = counts[..end].Sum();

            // The total counts rows.
            long after = study.Counts.CountsPersons ? counts[end..].Sum() : cause.Events[group]!.Value - before;
            return Math.Min(before, after);
        }
    }
}
