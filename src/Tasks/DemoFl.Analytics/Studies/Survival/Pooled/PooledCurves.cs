using DemoFl.Rounds;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Curves whose steps pool at least m events. The coordinator sees the counts on the whole grid twice: first to choose the steps, which the
/// sites then log, and again to compute the estimates. It stores only the steps, because the sites receive all that it stores.
/// </summary>
/// <param name="study">The question.</param>
/// <param name="causes">The events, which exclude each other.</param>
/// <param name="by">The groups; null for one.</param>
/// <param name="grid">The whole grid.</param>
internal sealed class PooledCurves(Study study, SurvivalOutcome[] causes, RowExpression? by, TimeGrid grid)
{
    /// <summary>The advice in a result.</summary>
    public const string HowToAskForExact =
        "For every single event, set exact-curves: true. That asks the owners, unless the project's terms have that key.";

    /// <summary>A bound on the values of a round, from the question's text. The grid also has the round times and their tenths.</summary>
    public static long MaxValuesOf(StudyQuestion question, int groups, int causes)
    {
        long intervals = question.HazardRatio ? 60_000 : 16_000;
        int wordsOfCell = question.Propensity is null ? 2 : 1 + (2 * ExactSum.Words);
        long words = intervals * (2 + ((long)groups * (1 + causes) * wordsOfCell));
        return Math.Min(PooledSums.MaxValues, words / ExactSum.Words);
    }

    /// <param name="chosen">The times to prefer as edges.</param>
    /// <param name="ratios">The hazard ratios to fit on the whole grid, or null.</param>
    /// <param name="horizon">The time up to which to restrict the mean, or null.</param>
    public async Task<PooledEstimates> RunAsync(double[] chosen, CurveHazardRatio? ratios, double? horizon)
    {
        var (steps, logged) = await ChooseAsync(chosen);
        double[] times = Array.ConvertAll(steps.Edges, edge => grid.Edges[edge]);
        Declare(times, logged);

        var cells = new ExitCells(causes, by, grid with { Edges = grid.Edges[..steps.Length] });
        var weight = study.Weighting?.Weight;
        var entries = causes[0].Start is null ? null : new EntryCells(causes[0], by, cells.Grid);
        var round = new ReducedRound(cells.Count + (entries?.Count ?? 0), Count, Reduce)
        {
            Weights = weight is null ? null : new StudyRound.Reals(2 * cells.Count, rows => cells.Weigh(rows, weight)),
        };
        var lists = await ListsOfAsync(round);
        if (lists.Count == 1)
        {
            throw new StudyRefusal(
                $"fewer than {study.MinRows} rows have entered at an early event, and the whole curve would rest on them; start later, as "
                    + "in Surv(pmax(entry, 50), exit, died) with the filter exit > 50"
            );
        }

        return PooledEstimates.Read(lists, steps, times);

        IEnumerable<long> Count(StudyRows rows) => cells.CountRows(rows).Concat(entries?.CountRows(rows) ?? []);

        double[][] Reduce(double[] counts, double[] weights)
        {
            var whole = new WholeCurves(cells, counts[..cells.Count], weights, study.MinRows)
            {
                Entries = entries?.In(counts[cells.Count..]),
            };
            return whole.StartsThin
                ?
                [
                    [],
                ]
                : whole.AtSteps(steps, ratios, horizon);
        }
    }

    /// <summary>Chooses steps for curves that another method estimates, and leaves them in <see cref="Study.CurveEdges"/>.</summary>
    /// <param name="chosen">The times to prefer as edges.</param>
    /// <param name="mostOthers">The most further edges.</param>
    /// <exception cref="StudyRefusal">There is no step.</exception>
    public async Task DeclareStepsAsync(double[] chosen, int mostOthers)
    {
        var (steps, logged) = await ChooseAsync(chosen);
        if (steps.Edges is [])
        {
            throw new StudyRefusal(
                $"there are too few events for a step of a curve, which needs {study.MinRows} on either side; leave at out"
            );
        }

        int stride = 1 + (steps.Edges.Length / mostOthers);
        Declare(steps.Edges.Select(edge => grid.Edges[edge]).Where(IsKept), logged);

        bool IsKept(double time, int step) => (step + 1) % stride == 0 || Rounding.Search(chosen, time, TimeGrid.Error) >= 0;
    }

    private void Declare(IEnumerable<double> times, int[] logged) =>
        study.CurveEdges.Declare(times, wasConsidered: edge => logged.Contains(StepChoice.PlaceOf(grid, edge)));

    private static double[] Stored(int[] list) => Array.ConvertAll(list, value => (double)value);

    /// <returns>The steps, and the <see cref="StepChoice.PlaceOf"/> of the logged edges from which they keep their distance.</returns>
    private async Task<(PooledSteps Steps, int[] Logged)> ChooseAsync(double[] chosen)
    {
        var cells = new ExitCells(causes, by, grid);
        int places = 2 * cells.Intervals;
        int tables = study.Counts.CountsPersons ? 2 : 1;
        var lists = await ListsOfAsync(new ReducedRound(places + (tables * cells.Count), Count, Reduce));

        int[] loggedPlaces = Next();
        int[] ofGrid = Next();
        int[] edges = Next();
        int[] withMedian = Next();
        int[][] shown = [.. Enumerable.Range(0, cells.Groups).Select(_ => Next())];
        int[][] counted = [.. Enumerable.Range(0, cells.Groups).Select(_ => Next())];
        return (new PooledSteps(edges, shown, counted, withMedian, Length: ofGrid[0], IsTruncated: ofGrid[1] == 1), loggedPlaces);

        int[] Next() => Array.ConvertAll(lists.Dequeue(), value => (int)value);

        IEnumerable<long> Count(StudyRows rows)
        {
            long[] isLogged = new long[places];
            Array.ForEach(rows.LoggedEdges(), edge => isLogged[StepChoice.PlaceOf(grid, edge)] = 1);
            var persons = tables == 2 ? cells.CountPersons(rows, StepChoice.MedianFactor * study.MinRows) : [];
            return isLogged.Concat(cells.CountRows(rows)).Concat(persons);
        }

        double[][] Reduce(double[] counts, double[] weights)
        {
            int[] logged = [.. Enumerable.Range(0, places).Where(place => counts[place] > 0)];
            int[] agreed = Array.FindAll(logged, place => counts[place] == study.State.Parties.Length);
            var choice = new StepChoice(cells, counts[places..(places + cells.Count)], counts[^cells.Count..], study.MinRows);
            var steps = choice.Choose(chosen, logged, agreed);
            int[] length = [steps.Length, steps.IsTruncated ? 1 : 0];
            int[][] all = [logged, length, steps.Edges, steps.WithMedian, .. steps.Shown, .. steps.Counted];
            return Array.ConvertAll(all, Stored);
        }
    }

    private async Task<Queue<double[]>> ListsOfAsync(ReducedRound round)
    {
        if (round.Words > study.Sums.MaxWords)
        {
            throw new StudyRefusal("the grid has too many times for pooled curves of these groups; round the times, or set exact-curves");
        }

        double[] stored = await study.Sums.AskAsync(round);
        return stored is [] ? throw new StudyRefusal("a site sent an invalid answer; ask again") : ReducedRound.ListsIn(stored);
    }
}
