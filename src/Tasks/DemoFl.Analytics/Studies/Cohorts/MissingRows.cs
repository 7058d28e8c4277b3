using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Refuses a question if the rows that are left out for missing values are nearly all of one outcome, one group or the censored rows. The
/// sites screen the used and the incomplete rows by category, as they screen small cells. Only verdicts on at least m persons are stored.
/// </summary>
internal sealed class MissingRows(Study study)
{
    /// <summary>A category is lost if it keeps at most this fraction of the share that the other categories keep.</summary>
    private const double LostRatio = 0.25;

    /// <summary>It must also keep fewer rows than chance explains, by this many standard deviations.</summary>
    private const double Deviations = 3;

    /// <summary>The share of rows without an event's value from which a blank is suspected to mean "no event".</summary>
    private const double UnknownShare = 0.25;

    /// <summary>The same for the causes of a survival outcome. A row with a time seldom lacks its status, unless it has survived.</summary>
    private const double UnknownShareOfCauses = 0.05;

    /// <summary>The verdict that ends a question. A stored result may have the verdict 1 instead, and keeps it as a warning.</summary>
    private const long Refused = 2;

    private const string OnlyComplete = "To study only the rows that have a value in x, add not missing(x) to where.";

    private readonly RowExpression[] _events = [.. study.Analysis.Events];

    /// <param name="study">The question.</param>
    /// <param name="missing">The rows left out at all sites, with noise at level strict.</param>
    /// <exception cref="StudyRefusal">Leaving them out changes the result. The findings are among the study's diagnostics.</exception>
    public static async Task CheckAsync(Study study, long missing)
    {
        var check = new MissingRows(study);
        var variables = check.Variables();
        if (!study.SmallCells.IsEnough(missing) || variables is [])
        {
            return;
        }

        var tables = Array.ConvertAll(variables, TableOf);
        double[] verdicts = await study.Sums.AskAsync(check.RoundOf(variables, tables));
        int start = 0;
        foreach (var (variable, table) in variables.Zip(tables))
        {
            check.Report(variable, verdicts[start..(start + table.Labels.Length)]);
            start += 2 * table.Labels.Length;
        }

        if (verdicts.Contains(Refused))
        {
            throw new StudyRefusal("leaving out the incomplete rows would change the result");
        }
    }

    /// <summary>Adds the findings to the refusal that they have caused.</summary>
    public static string AddTo(string refusal, IEnumerable<Diagnostic> diagnostics)
    {
        var findings = diagnostics.Where(found => found.Is(StudyCodes.GroupMostlyMissing) || found.Is(StudyCodes.EventOftenMissing));
        return string.Join(". ", findings.Select(found => found.Text.TrimEnd('.')).Prepend(refusal));
    }

    /// <summary>An event may be a number, whose categories are then 0 and 1.</summary>
    private static RowExpression AsFactor(RowExpression variable) => variable.HasLevels ? variable : variable with { Levels = ["0", "1"] };

    /// <summary>A cell for each category, and a last one for the rows in which the variable is missing.</summary>
    private static Tabulation TableOf(RowExpression variable)
    {
        string[] categories = Tabulation.Of(AsFactor(variable)).Labels;
        return new Tabulation([variable], [.. categories, "missing"], Classify) { IsScreen = true };

        Func<int, int> Classify(StudyRows rows)
        {
            double[] values = rows[variable];
            return row => double.IsNaN(values[row]) ? categories.Length : CellOf(values[row]);
        }

        int CellOf(double value) => double.IsInteger(value) && value >= 0 && value < categories.Length ? (int)value : -1;
    }

    private RowExpression[] Variables()
    {
        var compared = study.Analysis.Compared.Where(variable =>
            variable.IsIndicator || variable.Levels.Length is > 1 and <= ExpressionFunctions.MaxIntervals
        );
        var treatments = study.Analysis.Propensity?.Model.Events ?? [];
        var variables = _events.Concat(treatments).Concat(compared);
        return [.. variables.DistinctBy(variable => variable.Key)];
    }

    /// <summary>Each table's incomplete rows, then its used ones. Verdicts replace the former, and zeros the latter.</summary>
    private StudyRound.Counts RoundOf(RowExpression[] variables, Tabulation[] tables)
    {
        return new StudyRound.Counts(2 * tables.Sum(table => table.Labels.Length), !study.IsStrict, Count) { Redact = Verdicts };

        IEnumerable<long> Count(StudyRows used)
        {
            var (complete, incomplete) = used.SplitByMissing(study.Cohort.Filter, study.Cohort.Selecting);

            // Complete rows that propensity weights leave out, at a site with one arm, are not lost to missing values.
            var kept = study.Cohort.WeightedStrata is null ? used : complete;
            return tables.SelectMany(table => incomplete.Tabulate(table, study.IsStrict).Concat(kept.Tabulate(table, study.IsStrict)));
        }

        long[] Verdicts(long[] counts)
        {
            long[] verdicts = new long[counts.Length];
            int start = 0;
            foreach (var (variable, table) in variables.Zip(tables))
            {
                int cells = table.Labels.Length;
                long[] lost = counts[start..(start + cells)];
                long[] kept = counts[(start + cells)..(start + (2 * cells) - 1)];
                for (int level = 0; level < kept.Length; level++)
                {
                    bool isEstimated = IsConditionedOn(variable) && study.SmallCells.IsEnough(kept[level]);
                    verdicts[start + level] = !isEstimated && IsLost(level, lost[..^1], kept) ? Refused : 0;
                }

                verdicts[start + cells - 1] = IsOftenUnknown(variable, lost, kept) ? Refused : 0;
                start += 2 * cells;
            }

            return verdicts;
        }
    }

    /// <summary>
    /// Whether the variable is a covariate of a model that only gives coefficients. Rows that are missing by a covariate do not bias those,
    /// but they change the population of a curve, a table, a standardised risk or a propensity weight.
    /// </summary>
    private bool IsConditionedOn(RowExpression variable)
    {
        var analysis = study.Analysis;
        if (analysis is TargetRegression)
        {
            return variable.UnchangedField != analysis.Schema.Target;
        }

        bool isOutcome = Array.Exists(_events, known => known.Key == variable.Key);
        return analysis is ModelAnalysis { Question.At: null, Propensity: null } model && !isOutcome && variable.Key != model.Outcome.Key;
    }

    /// <summary>Values that are missing at random take the same share of every category, however large, and are no finding.</summary>
    private bool IsLost(int level, long[] lost, long[] kept)
    {
        long othersKept = kept.Sum() - kept[level];
        if (!study.SmallCells.IsEnough(lost[level]) || !study.SmallCells.IsEnough(othersKept, kept.Length - 1))
        {
            return false;
        }

        double others = othersKept + Math.Max(0, lost.Sum() - lost[level]);
        double ownKept = Math.Max(0, kept[level]);
        double own = ownKept + lost[level];
        double pooledShare = (ownKept + othersKept) / (own + others);
        double error = Math.Sqrt(pooledShare * (1 - pooledShare) * ((1 / own) + (1 / others)));
        double ownShare = ownKept / own;
        double othersShare = othersKept / others;
        return ownShare <= LostRatio * othersShare && othersShare - ownShare > Deviations * error;
    }

    /// <summary>A row without the event's value is in no category, so its loss shows only in its number, or in an empty category.</summary>
    private bool IsOftenUnknown(RowExpression variable, long[] lost, long[] kept)
    {
        // The event of any cause has no text of its own, and each of its causes is tested.
        bool isStatedEvent = variable.Source is not "" && Array.Exists(_events, known => known.Key == variable.Key);
        if (!isStatedEvent || !study.SmallCells.IsEnough(lost[^1]))
        {
            return false;
        }

        double share = lost[^1] / (double)Math.Max(1, lost.Sum() + kept.Sum());
        return kept.Min() < study.MinRows || variable.Fields.Any(field => share >= SuspectShareOf(variable, field));
    }

    /// <summary>Infinite if the column has a value for "no event", as "alive or dead" does, unlike a cause of death.</summary>
    private double SuspectShareOf(RowExpression happened, int field)
    {
        var column = study.Analysis.Schema.Fields[field];
        bool isSurvival = study.Analysis.Survival is not null;

        // Both "died" and "discharged alive" end a stay, so a blank beside them may be a patient who is still at risk.
        bool isYesOrNo = !isSurvival && study.State.Notes?.ElementAtOrDefault(field)?.Event is not null;
        bool hasWords = isYesOrNo || column.Levels.Any(level => AtRiskLabels.Includes(level, column.Levels));
        return column.Type switch
        {
            FieldType.Category when hasWords => double.PositiveInfinity,
            FieldType.Category when isSurvival => UnknownShareOfCauses,
            FieldType.Category or FieldType.Date => UnknownShare,
            FieldType.Number or FieldType.Integer when isSurvival && happened.Column is null => UnknownShare,
            _ => double.PositiveInfinity,
        };
    }

    private void Report(RowExpression variable, double[] verdicts)
    {
        int[] lost = [.. Enumerable.Range(0, verdicts.Length - 1).Where(level => verdicts[level] != 0)];
        if (lost is not [])
        {
            bool areCensored = lost is [0] && variable.Key == _events.FirstOrDefault()?.Key && variable.Type != FieldType.Category;
            string text = areCensored && study.Analysis.Survival is { } times ? OfCensored(times.Time) : OfCategories(variable, lost);
            string ofFilter = study.Cohort.Filter is null ? "" : " A blank in a column of the filter removes a row too.";
            study.Diagnostics.Add(StudyCodes.GroupMostlyMissing.Of(variable.Name, $"{text}{ofFilter} {OnlyComplete}"));
        }

        if (verdicts[^1] != 0)
        {
            string remedy =
                variable.Type == FieldType.Category
                    ? $"{variable.Name} %in% c(...) with the event's category"
                    : $"({variable.Name}) %in% TRUE";
            study.Diagnostics.Add(
                StudyCodes.EventOftenMissing.Of(
                    variable.Name,
                    $"The event '{variable.Name}' is missing in many rows, which are left out. If a blank means that there was no event, "
                        + $"the risk is overstated: write {remedy}, which is false for a blank. {OnlyComplete}"
                )
            );
        }
    }

    private static string OfCensored(RowExpression time) =>
        "Missing values remove all or nearly all censored rows, so the risk is overstated. "
        + $"If '{time.Name}' is blank without an event, use the time of the last contact there, as in "
        + $"ifelse(missing({time.Name}), LAST_CONTACT, {time.Name}). Otherwise leave out the column that those rows lack.";

    private static string OfCategories(RowExpression variable, int[] lost) =>
        $"Missing values remove all or nearly all rows in which '{variable.Name}' is "
        + $"{string.Join(" or ", lost.Select(level => AsFactor(variable).Levels[level]))}, and far fewer of the others, so the result "
        + "may be biased. Leave out the column that those rows lack. If its blank means 0, write ifelse(missing(x), 0, x).";
}
