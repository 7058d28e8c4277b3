using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>
/// Pooled descriptive statistics: counts, means, standard deviations, quantiles, category frequencies, contingency tables and correlations.
/// Noisy counts come first, and exact values are aggregated only for cells with enough rows, so not even the server sees a smaller cell.
/// </summary>
internal sealed class TableStatisticsRun : IRoundSubject
{
    /// <summary>The task's name, by which owners allow it.</summary>
    public const string Subject = "statistics";

    /// <summary>The maximum number of cells in a contingency table.</summary>
    public const int MostCrossedCells = 10_000;

    /// <summary>The typical number of rounds after the dry run. Columns with a narrow range far from zero need more.</summary>
    public const int Rounds = 4;

    /// <summary>The maximum number of range-search rounds.</summary>
    private const int MaxSearchRounds = 5;

    /// <inheritdoc/>
    public string Name => QueryLevels.SubjectOf(Subject, Level ?? ProtectionLevel.Strict);

    /// <summary>The level that the job names, as in its first state; null for the default, which is strict.</summary>
    internal ProtectionLevel? Level { get; init; }

    /// <summary>The job's k-min, if it names one.</summary>
    internal int? MinSites { get; init; }

    /// <summary>Creates the initial state.</summary>
    /// <param name="schema">The columns.</param>
    /// <param name="least">The minimum row count m behind any exact value.</param>
    /// <param name="crossed">Pairs of categorical fields to cross-tabulate, by schema index.</param>
    /// <param name="isNoised">Whether to request only noisy counts, which earlier exact answers do not restrict.</param>
    /// <exception cref="ArgumentException">A pair cannot be crossed, or there is nothing to count.</exception>
    public static SubjectState Begin(
        TableSchema schema,
        int least = SmallestCount.Usual,
        IEnumerable<(int Down, int Across)>? crossed = null,
        bool isNoised = false
    )
    {
        int[][] pairs = [.. (crossed ?? []).Select(p => new[] { p.Down, p.Across })];
        foreach (int[] pair in pairs)
        {
            var down = schema.Fields[pair[0]];
            var across = schema.Fields[pair[1]];
            if (!down.HasLevels || !across.HasLevels || down == across || StatisticsPlan.CellsOf(schema, pair) > MostCrossedCells)
            {
                throw new ArgumentException(
                    $"'{down.Name}' and '{across.Name}' cannot be crossed: a contingency table needs two categorical columns and at most {MostCrossedCells} cells."
                ).DueToInput();
            }
        }

        return StatisticsPlan.FieldsOf(schema).IsEmpty
            ? throw new ArgumentException("The schema has only text and identifier columns, which have no statistics.").DueToInput()
            : new StatisticsState(schema.ToJson(), least, pairs, isNoised).ToState();
    }

    /// <summary>The maximum answer length of any round.</summary>
    /// <param name="begin">The state returned by <see cref="Begin"/>.</param>
    public static int LongestAnswer(SubjectState begin)
    {
        var plan = new StatisticsPlan(StatisticsState.In(begin.Content));
        int compared = Math.Min(StatisticsPlan.MaxCorrelated, plan.Numbers.Length);
        checked
        {
            int ofNumbers = plan.Numbers.Length * (NumberGrid.MaxEdges + 1 + (2 * ExactSum.Words));
            int ofCorrelations = compared * (2 + (ExactSum.Words * (1 + compared)));
            return plan.Parts.Length + 3 + plan.Fields.Length + ofNumbers + ofCorrelations;
        }
    }

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var plan = new StatisticsPlan(StatisticsState.In(state.Content));
        string[] parties = plan.State.Parties;
        if (plan.State.Stage == StatisticsStage.Done)
        {
            return new NextStep.End(true, $"{TableStatistics.Of(plan).Rows} rows counted");
        }

        int length = parties is [] ? QueryLevels.DryRunLength : plan.Parts.Length;
        return new NextStep.Ask(QueryLevels.Question(Name, state, length, parties));
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var plan = new StatisticsPlan(StatisticsState.In(state.Content));
        long[] answer = sum.Integers();
        string[] parties = QueryLevels.PartiesOf(order, sum);
        if (plan.Parts.Has(AnswerPart.ScreenedRows))
        {
            ExactScreening.Decide(plan, answer);
        }

        var next = plan.State.Stage switch
        {
            _ when plan.State.Parties is [] => plan.State with
            {
                MinSites = Math.Min(MinSites ?? Study.DefaultMinSites, parties.Length),
                Parties = parties,
            },
            StatisticsStage.Sizes => AfterSizes(plan, answer),
            StatisticsStage.Look => AfterLook(plan, answer),
            StatisticsStage.Fine => plan.State with
            {
                Stage = plan.State.IsNoised ? StatisticsStage.Done : StatisticsStage.Exact,
                Fine = answer,
            },
            _ => plan.State with { Stage = StatisticsStage.Done, Exact = answer },
        };
        return new SubjectStep(next.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state)
    {
        var plan = new StatisticsPlan(StatisticsState.In(state.Content));
        if (plan.State.Stage != StatisticsStage.Done)
        {
            return new SubjectReport();
        }

        var statistics = TableStatistics.Of(plan);
        return new SubjectReport
        {
            Plot = new Plot(
                $"Values of {statistics.Rows} rows",
                [.. statistics.Fields.Take(Plot.MaxBars).Select(f => new PlotBar(f.Field.Name, f.Values.Rows))]
            ),
        };
    }

    IRoundSubject IRoundSubject.WithGivenKeys(IReadOnlyList<string> keys) =>
        keys.Contains(StudyRun.MinSitesKey) ? this : new TableStatisticsRun { Level = Level };

    private static StatisticsState AfterLook(StatisticsPlan plan, long[] answer)
    {
        var closer = plan.Numbers.Select(CloserGridOf).ToArray();
        if (plan.State.Looks < MaxSearchRounds && Array.Exists(closer, grid => grid is not null))
        {
            var grids = closer.Zip(plan.State.Grids, (finer, grid) => finer ?? grid);
            return plan.State with { Looks = plan.State.Looks + 1, Grids = [.. grids] };
        }

        return plan.State with
        {
            Stage = StatisticsStage.Fine,
            Grids = [.. plan.Numbers.Select(FineGridOf)],
        };

        long[] CountsOf(int field) => answer[plan.Parts[AnswerPart.Numbers, field]];

        double[]? CloserGridOf(int field) => plan.GridOf(field).Closer(CountsOf(field), plan.Least, IsInteger(plan, field));

        double[] FineGridOf(int field) => plan.GridOf(field).Fine(CountsOf(field), plan.Least, IsInteger(plan, field));
    }

    private static bool IsInteger(StatisticsPlan plan, int field) => plan.Schema.Fields[field].Type == FieldType.Integer;

    private static StatisticsState AfterSizes(StatisticsPlan plan, long[] answer)
    {
        var persons = PersonSignal.TakeFrom(ref answer[0]);
        return plan.State with
        {
            Persons = persons,
            Stage = StatisticsStage.Look,
            Sizes = answer,
            Grids = [.. plan.Numbers.Select(f => GridOf(f, answer[plan.Parts[AnswerPart.Numbers, f]]))],
        };

        double[] GridOf(int field, long[] powers) => NumberGrid.Look(powers, plan.Least, IsInteger(plan, field));
    }
}
