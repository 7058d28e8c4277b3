using System.Globalization;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Output;

/// <summary>Formats statistics as text tables.</summary>
internal static class StatisticsText
{
    private const string QuantileNote =
        "Quantiles are given as a range (a..b) or a bound, because an exact one would be a single row's value.";

    private const string Missing = "(missing)";
    private const string CorrelationsName = "correlations";

    /// <summary>Probabilities of the quantiles shown.</summary>
    public static readonly double[] Shares = [0.05, 0.25, 0.5, 0.75, 0.95];

    public static void Write(TableStatistics statistics, TextWriter output)
    {
        output.WriteLine($"{statistics.Rows} rows");
        foreach (var table in Tables(statistics))
        {
            output.WriteLine();
            if (table.Name == CorrelationsName)
            {
                output.WriteLine(table.Title);
            }

            table.Write(output);
        }

        output.WriteLine();
        output.WriteLine(NoteOnQuantiles(statistics));
        output.WriteLine(Note(statistics));
    }

    public static string NoteOnQuantiles(TableStatistics statistics) => QuantileNote + NoisyQuantilesNote(statistics);

    /// <summary>A further sentence if the bins of some column have noisy counts; otherwise empty.</summary>
    public static string NoisyQuantilesNote(TableStatistics statistics)
    {
        var ranked = statistics.Fields.Where(field => !field.Field.HasLevels && field.QuantileRange(0.5) is not null);
        var withNoisyBins = ranked.Where(field => field.Cells.Any(bin => !bin.Rows.IsExact));
        string[] noisy = [.. withNoisyBins.Select(field => field.Field.Name)];
        return noisy is [] ? "" : $" The quantiles of {Prose.List(noisy)} come from noisy counts, and can lie outside their ranges.";
    }

    /// <summary>The tables that people see.</summary>
    public static IEnumerable<ResultTable> Tables(TableStatistics statistics)
    {
        yield return NumberTable(statistics);
        yield return CategoryTable(statistics);
        foreach (var (index, crossed) in statistics.Crossed.Index())
        {
            yield return ContingencyTable($"cross-{index + 1}", crossed);
        }

        if (statistics.Correlations is { } correlations)
        {
            yield return CorrelationTable(correlations);
        }
    }

    /// <summary>The footnote that explains the tilde on noisy counts.</summary>
    public static string Note(TableStatistics statistics) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"~ has noise of about {statistics.Noise:0} rows: the exact count is too small, would reveal a small count, or was not requested."
        ) + EmptyCellNote(statistics);

    /// <summary>A further sentence for the footnote of a result with cross tables, which one empty cell makes noisy.</summary>
    public static string EmptyCellNote(TableStatistics statistics) =>
        statistics.Crossed.IsEmpty ? "" : " An empty cell counts as too small, so an unused category makes its cross table noisy.";

    public static string LeftOut(Correlations correlations) =>
        correlations.LeftOut == 0
            ? ""
            : string.Create(CultureInfo.InvariantCulture, $", excluding up to {correlations.LeftOut:N0} drawn at random");

    /// <summary>A quantile as the range or bound that the histogram proves; a single number only if the range holds no other.</summary>
    public static string Quantile(FieldStatistics field, double share) =>
        field.QuantileRange(share) switch
        {
            null => "-",
            (double.NegativeInfinity, var to) => $"<={field.TextOf(to)}",
            (var from, double.PositiveInfinity) => $">={field.TextOf(from)}",
            var (from, to) => string.Join("..", new[] { from, to }.Select(field.TextOf).Distinct()),
        };

    public static string Text(double? value) => value is { } known ? NumberText.Trimmed(known, 6) : "-";

    private static ResultTable NumberTable(TableStatistics statistics)
    {
        List<object?[]> rows = [];
        foreach (var number in statistics.Fields.Where(column => !column.Field.HasLevels))
        {
            string mean = number.Mean is { } known ? number.TextOf(known) : "-";
            var quantiles = Shares.Select(share => Quantile(number, share));
            rows.Add([number.Field.Name, $"{number.Values}", $"{number.Missing}", mean, Text(number.Deviation), .. quantiles]);
        }

        string[] columns = ["column", "values", "missing", "mean", "std. dev.", .. Shares.Select(share => $"{share:0%}")];
        return new ResultTable("numbers", "Numeric columns", columns, [.. rows]);
    }

    private static ResultTable CategoryTable(TableStatistics statistics)
    {
        List<object?[]> rows = [];
        foreach (var factor in statistics.Fields.Where(column => column.Field.HasLevels))
        {
            foreach (var cell in factor.Cells.Append(new CountedCell(Missing, factor.Missing)))
            {
                rows.Add([factor.Field.Name, cell.Label, $"{cell.Rows}"]);
            }
        }

        return new ResultTable("categories", "Categories", ["column", "category", "rows"], [.. rows]);
    }

    private static ResultTable ContingencyTable(string name, CrossTable crossed)
    {
        var down = crossed.Down;
        var across = crossed.Across;
        List<object?[]> rows = [];
        foreach (var (level, line) in down.Levels.Append(Missing).Zip(crossed.Cells))
        {
            rows.Add([level, .. line.Select(count => $"{count}")]);
        }

        string[] columns = [$"{down.Name} / {across.Name}", .. across.Levels, Missing];
        return new ResultTable(name, $"{down.Name} and {across.Name}", columns, [.. rows]);
    }

    private static ResultTable CorrelationTable(Correlations correlations)
    {
        string[] names = [.. correlations.Fields.Select(field => field.Name)];
        List<object?[]> rows = [];
        foreach (var (name, line) in names.Zip(correlations.Values))
        {
            rows.Add([name, .. line.Select(r => $"{r:0.000}")]);
        }

        string title = $"Correlations over {correlations.Rows:N0} rows that have all of these columns{LeftOut(correlations)}";
        return new ResultTable(CorrelationsName, title, ["", .. names], [.. rows]);
    }
}
