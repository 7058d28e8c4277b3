using DemoFl.Learning;

namespace DemoFl.Analytics.Output;

/// <summary>Descriptive statistics as a task's result.</summary>
internal static class StatisticsResult
{
    private const string Missing = "(missing)";

    public static TaskResult Of(TableStatistics statistics)
    {
        ResultTable[] tables = [Numbers(statistics), Categories(statistics), Crossed(statistics), Correlated(statistics.Correlations)];
        return new TaskResult($"Statistics of {statistics.Rows} rows", [.. tables.Where(table => table.Rows.Count > 0)])
        {
            Notes = [$"Counts that are not exact have noise of about {statistics.Noise:0} rows."],
            Details = StatisticsJson.Of(statistics),
            Text = output => StatisticsText.Write(statistics, output),
            Page = StatisticsPage.Of(statistics),
        };
    }

    private static ResultTable Numbers(TableStatistics statistics)
    {
        var rows =
            from f in statistics.Fields
            where !f.Field.HasLevels
            let quantiles = StatisticsText.Shares.Select(share => StatisticsText.Quantile(f, share))
            select (object?[])[f.Field.Name, f.Values.Rows, f.Missing.Rows, f.Values.IsExact && f.Missing.IsExact, f.Mean, f.Deviation, .. quantiles];
        string[] columns = ["column", "values", "missing", "exact", "mean", "sd", .. StatisticsText.Shares.Select(share => $"{share:0%}")];
        return new ResultTable("numbers", "Numeric columns", columns, [.. rows]);
    }

    private static ResultTable Categories(TableStatistics statistics)
    {
        var rows =
            from f in statistics.Fields
            where f.Field.HasLevels
            from cell in f.Cells.Append(new CountedCell(Missing, f.Missing))
            select new object?[] { f.Field.Name, cell.Label, cell.Rows.Rows, cell.Rows.IsExact };
        return new ResultTable("categories", "Categories", ["column", "category", "rows", "exact"], [.. rows]);
    }

    private static ResultTable Crossed(TableStatistics statistics)
    {
        var rows =
            from table in statistics.Crossed
            from line in table.Down.Levels.Append(Missing).Zip(table.Cells)
            from cell in table.Across.Levels.Append(Missing).Zip(line.Second)
            select new object?[] { table.Down.Name, line.First, table.Across.Name, cell.First, cell.Second.Rows, cell.Second.IsExact };
        return new ResultTable("cross", "Cross tables", ["column", "category", "by column", "by category", "rows", "exact"], [.. rows]);
    }

    private static ResultTable Correlated(Correlations? correlations)
    {
        string[] names = [.. correlations?.Fields.Select(field => field.Name) ?? []];
        var rows = names.Select((name, i) => (object?[])[name, .. correlations!.Values[i].Cast<object>()]);
        return new ResultTable("correlations", "Correlations", ["column", .. names], [.. rows]);
    }
}
