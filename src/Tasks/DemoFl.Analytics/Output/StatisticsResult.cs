using DemoFl.Tables;

namespace DemoFl.Analytics.Output;

/// <summary>Descriptive statistics as a task's result.</summary>
internal static class StatisticsResult
{
    private const string Missing = "(missing)";
    private const string UnitOfCounts = "Exact figures describe rows; counts with noise (~) and their quantiles describe persons.";

    public static TaskResult Of(StatisticsPlan plan)
    {
        var statistics = TableStatistics.Of(plan);
        ResultTable[] tables = [Numbers(statistics), Categories(statistics), Crossed(statistics), Correlated(statistics.Correlations)];
        var result = new TaskResult($"Statistics of {statistics.Rows} rows", [.. tables.Where(table => table.Rows.Count > 0)])
        {
            Diagnostics = [.. OpenQuestions.WarningsFor(plan.Schema, plan.Fields), .. Warnings(plan, statistics)],
            Shown = [.. StatisticsText.Tables(statistics).Where(table => table.Rows.Count > 0)],
            Notes =
            [
                $"Counts that are not exact (~) have noise of about {statistics.Noise:0} rows.{StatisticsText.EmptyCellNote(statistics)}",
                StatisticsText.NoteOnQuantiles(statistics),
            ],
            Details = StatisticsJson.Of(statistics),
            Text = output => StatisticsText.Write(statistics, output),
            Page = StatisticsPage.Of(statistics),
        };
        return WithPersons(result, plan).AtLevel(plan.State.Protection, plan.State.Parties.Length);
    }

    private static TaskResult WithPersons(TaskResult result, StatisticsPlan plan)
    {
        if (plan.ExactWord(AnswerPart.Persons) is > 0 and long persons)
        {
            result.Details["persons"] = persons;
            return result.With([], $"The rows are of {persons:N0} persons. {UnitOfCounts}");
        }

        bool hasRepeats = plan.State.Persons == PersonFindings.Repeats;
        return hasRepeats ? result.With([], $"Some persons have several rows. {UnitOfCounts}") : result;
    }

    private static IEnumerable<Diagnostic> Warnings(StatisticsPlan plan, TableStatistics statistics)
    {
        int asked = plan.State.Parties.Length;
        foreach (var columns in plan.Fields.GroupBy(plan.SitesWith).Where(group => group.Key < asked))
        {
            string names = Prose.List(columns.Select(field => $"'{plan.Schema.Fields[field].Name}'"));
            string finding = $"Only {columns.Key} of the {asked} sites {(columns.Key == 1 ? "has" : "have")} values of {names}.";
            string lost = columns.Any(field => plan.Compared.Contains(field)) ? ", and no correlations" : "";
            string text = columns.Any(plan.HasTooFewSites)
                ? $"{finding} Level strict needs {plan.State.MinSites} (k-min) to hide a site's own numbers, so it gives only noisy "
                    + $"counts of them{lost}. For exact figures, ask at level audited, or for Table 1 in a plan."
                : finding;
            string subject = string.Join(", ", columns.Select(field => plan.Schema.Fields[field].Name));
            yield return StudyCodes.SitesWithoutValues.Of(subject, text);
        }

        if (statistics.Correlations is { LeftOut: > 0 and var dropped })
        {
            yield return StudyCodes.RowsDroppedAtRandom.Of(
                $"Up to {dropped} rows were dropped at random from the correlations, to prevent differencing. "
                    + "To use all rows, ask at level audited."
            );
        }

        if (plan.ExactWord(AnswerPart.WithheldProducts) != 0)
        {
            yield return StudyCodes.CorrelationsWithheld.Of(
                "Correlations are withheld, because an earlier answer covered nearly the same rows, or a site has no complete row. "
                    + "Ask at level audited."
            );
        }

        if (plan.Numbers.Where(field => plan.ExactWord(AnswerPart.WithheldBins, field) != 0).ToArray() is [_, ..] fields)
        {
            yield return StudyCodes.QuantilesNoisy.Of(
                $"The histograms and quantiles of {string.Join(", ", fields.Select(field => plan.Schema.Fields[field].Name))} come from "
                    + "noisy counts, because an earlier exact answer may have had other bin edges or values. "
                    + "For exact ones, ask at level audited."
            );
        }
    }

    private static ResultTable Numbers(TableStatistics statistics)
    {
        List<object?[]> rows = [];
        foreach (var number in statistics.Fields.Where(column => !column.Field.HasLevels))
        {
            bool isExact = number.Values.IsExact && number.Missing.IsExact;
            var quantiles = StatisticsText.Shares.Select(share => StatisticsText.Quantile(number, share));
            rows.Add([number.Field.Name, number.Values.Rows, number.Missing.Rows, isExact, number.Mean, number.Deviation, .. quantiles]);
        }

        string[] columns = ["column", "values", "missing", "exact", "mean", "sd", .. StatisticsText.Shares.Select(share => $"{share:0%}")];
        return new ResultTable("numbers", "Numeric columns", columns, [.. rows]);
    }

    private static ResultTable Categories(TableStatistics statistics)
    {
        List<object?[]> rows = [];
        foreach (var factor in statistics.Fields.Where(column => column.Field.HasLevels))
        {
            foreach (var cell in factor.Cells.Append(new CountedCell(Missing, factor.Missing)))
            {
                rows.Add([factor.Field.Name, cell.Label, cell.Rows.Rows, cell.Rows.IsExact]);
            }
        }

        return new ResultTable("categories", "Categories", ["column", "category", "rows", "exact"], [.. rows]);
    }

    private static ResultTable Crossed(TableStatistics statistics)
    {
        List<object?[]> rows = [];
        foreach (var table in statistics.Crossed)
        {
            foreach (var (down, line) in table.Down.Levels.Append(Missing).Zip(table.Cells))
            {
                foreach (var (across, count) in table.Across.Levels.Append(Missing).Zip(line))
                {
                    rows.Add([table.Down.Name, down, table.Across.Name, across, count.Rows, count.IsExact]);
                }
            }
        }

        return new ResultTable("cross", "Cross tables", ["column", "category", "by column", "by category", "rows", "exact"], [.. rows]);
    }

    private static ResultTable Correlated(Correlations? correlations)
    {
        string[] names = [.. correlations?.Fields.Select(field => field.Name) ?? []];
        List<object?[]> rows = [];
        foreach (var (index, name) in names.Index())
        {
            rows.Add([name, .. correlations!.Values[index].Cast<object>()]);
        }

        return new ResultTable("correlations", "Correlations", ["column", .. names], [.. rows]);
    }
}
