using System.Text.Json.Nodes;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Counts the sites that inform each comparison within sites, before its sums. The other sites add zeros, which hide nobody. No party
/// learns which sites they are.
/// </summary>
internal sealed class InformingSites(StudyState state, int minSites, PooledSums sums, List<Diagnostic> diagnostics)
{
    /// <summary>The counts' field in a result.</summary>
    public const string Field = "informingSites";

    /// <summary>The sites of each comparison so far, by its name.</summary>
    private OrderedDictionary<string, long> Counts { get; init; } = [];

    private int Asked => state.Parties.Length;

    /// <summary>Counts the sites of each coefficient: those that have all the cells which it contrasts.</summary>
    /// <param name="design">The columns.</param>
    /// <param name="strata">The groups within which rows are compared.</param>
    /// <param name="isInformative">Whether the outcomes of a stratum's rows allow a comparison.</param>
    /// <exception cref="StudyRefusal">No site informs a main effect, or at level strict too few inform a coefficient.</exception>
    public async Task RequireAsync(DesignMatrix design, SiteStrata strata, Func<StudyRows, int[], bool> isInformative)
    {
        RowExpression[][] contrasts = [.. design.Columns.Select((_, column) => design.ContrastOf(column))];
        var mainEffects = Array.FindAll(design.Columns, column => !design.IsInteraction(column));
        var round = RoundOf([.. contrasts, .. mainEffects.Chunk(1)], strata, isInformative) with
        {
            Redact = counts => [.. counts.Select((count, i) => i < contrasts.Length ? count : Math.Sign(count))],
        };
        double[] sites = await sums.AskAsync(round);
        if (Array.IndexOf(sites[contrasts.Length..], 0.0) is >= 0 and int constant)
        {
            throw strata.RefusalOfConstant(mainEffects[constant].Name);
        }

        foreach (var (column, count) in design.Columns.Zip(sites))
        {
            // An interaction may have an empty cell, and then no coefficient, except at level strict.
            if (count > 0 || state.Question.IsStrict || !design.IsInteraction(column))
            {
                Counts[column.Name] = (long)count;
            }
        }

        if (Shortfall() is { } finding)
        {
            if (state.Question.IsStrict)
            {
                throw new StudyRefusal(
                    $"{finding}, and level strict shows no estimate of fewer than {minSites} sites (k-min); "
                        + "leave the term out, merge categories, or ask in a plan"
                );
            }

            await WarnAsync(finding);
        }
    }

    /// <summary>Whether the log-rank test may be computed. The curves do not depend on it.</summary>
    public async Task<bool> AllowLogRankAsync(SurvivalOutcome outcome, RowExpression by, SiteStrata strata)
    {
        var round = RoundOf([.. DesignMatrix.IndicatorsOf(by).Chunk(1)], strata, outcome.HasEvent) with
        {
            Redact = counts => Array.ConvertAll(counts, _ => counts.Min()),
        };
        long fewest = (long)(await sums.AskAsync(round))[0];
        if (fewest == 0)
        {
            if (!state.Question.HazardRatio)
            {
                diagnostics.Add(LogRankTest.WarningOfUndefined(state.Question));
            }

            return false;
        }

        Counts[LogRankTest.Name] = fewest;
        if (Shortfall() is not { } finding)
        {
            return true;
        }

        await WarnAsync(finding);
        return !state.Question.IsStrict;
    }

    /// <summary>Counts the sites of a measure to which every site with an event adds. It is not asked for at level strict.</summary>
    public async Task CountEventsAsync(string measure, SurvivalOutcome outcome)
    {
        var round = new StudyRound.Counts(1, IsExact: true, rows => [HasEvent(rows) ? 1 : 0]);
        Counts[measure] = (long)(await sums.AskAsync(round))[0];
        if (Shortfall() is { } finding)
        {
            await WarnAsync(finding);
        }

        bool HasEvent(StudyRows rows) => Array.Exists(rows[outcome.Event], value => value != 0);
    }

    /// <summary>A copy with the counts so far, for one imputation.</summary>
    public InformingSites Branch(PooledSums own, List<Diagnostic> warnings) => new(state, minSites, own, warnings) { Counts = new(Counts) };

    /// <summary>In a plan, continues with too few sites only if each owner's approval has told of that.</summary>
    public Task RequireConsentAsync(long sites) =>
        state.Question.IsApproved && sites < minSites
            ? sums.AskAsync(StudyRound.DryRun with { ShowsOwnEstimate = true })
            : Task.CompletedTask;

    public TaskResult AddTo(TaskResult result)
    {
        if (Counts.Count == 0)
        {
            return result;
        }

        result.Details[Field] = new JsonObject(Counts.Select(count => KeyValuePair.Create(count.Key, (JsonNode?)count.Value)));
        string[] partial = [.. Counts.Where(count => count.Value < Asked).Select(count => $"{count.Value} for {count.Key}")];
        string others = partial.Length < Counts.Count ? $"; all {Asked} for the others" : "";
        string counts = partial is [] ? $"all {Asked}" : string.Join(", ", partial) + others;
        return result.With([], $"Sites that inform each comparison: {counts}.");
    }

    private string? Shortfall()
    {
        var few = Counts.Where(count => count.Value < minSites).GroupBy(count => count.Value, count => $"'{count.Key}'");
        string[] clauses = [.. few.Select(names => $"only {names.Key} of the {Asked} sites can inform {Prose.List(names, limit: 5)}")];
        return clauses is [] ? null : string.Join("; ", clauses);
    }

    private Task WarnAsync(string finding)
    {
        string consequence = state.Question.IsStrict
            ? "Level strict withholds that test; ask for it in a plan."
            : "Report it as a result of those sites alone.";
        diagnostics.RemoveAll(earlier => earlier.Is(StudyCodes.FewSitesInform));
        diagnostics.Add(
            StudyCodes.FewSitesInform.Of($"{Prose.Capitalised(finding)}, because the others lack events or variation. {consequence}")
        );
        return RequireConsentAsync(Counts.Values.Min());
    }

    /// <summary>For each set of columns, the sites at which every one varies within an informative stratum.</summary>
    private static StudyRound.Counts RoundOf(RowExpression[][] sets, SiteStrata strata, Func<StudyRows, int[], bool> isInformative) =>
        new(sets.Length, IsExact: true, rows =>
        {
            int[][] compared = Array.FindAll(strata.Of(rows).Rows, stratum => isInformative(rows, stratum));
            bool Varies(Func<int, double> column) => Array.Exists(compared, stratum => RowGroups.Varies(column, stratum));
            return sets.Select(columns => columns.Select(rows.ReaderOf).All(Varies) ? 1L : 0);
        });
}
