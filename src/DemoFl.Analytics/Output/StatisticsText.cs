using System.Globalization;
using DemoFl.Learning;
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
        string[] noisy = [.. ranked.Where(field => field.Cells.Any(bin => !bin.Rows.IsExact)).Select(field => field.Field.Name)];
        return noisy is [] ? "" : $" The quantiles of {Prose.List(noisy)} come from noisy counts, and can lie outside their ranges.";
    }

    /// <summary>The tables that people see.</summary>
    public static IEnumerable<ResultTable> Tables(TableStatistics statistics)
    {
        var numbers =
            from f in statistics.Fields
            where !f.Field.HasLevels
            let mean = f.Mean is { } known ? f.TextOf(known) : "-"
            select (object?[])[f.Field.Name, $"{f.Values}", $"{f.Missing}", mean, Text(f.Deviation), .. Shares.Select(s => Quantile(f, s))];
        string[] columns = ["column", "values", "missing", "mean", "std. dev.", .. Shares.Select(share => $"{share:0%}")];
        yield return new ResultTable("numbers", "Numeric columns", columns, [.. numbers]);

        var categories =
            from f in statistics.Fields
            where f.Field.HasLevels
            from cell in f.Cells.Append(new CountedCell(Missing, f.Missing))
            select new object?[] { f.Field.Name, cell.Label, $"{cell.Rows}" };
        yield return new ResultTable("categories", "Categories", ["column", "category", "rows"], [.. categories]);

        foreach (var (index, crossed) in statistics.Crossed.Index())
        {
            var down = crossed.Down;
            var across = crossed.Across;
            yield return new ResultTable(
                $"cross-{index + 1}",
                $"{down.Name} and {across.Name}",
                [$"{down.Name} / {across.Name}", .. across.Levels, Missing],
                [.. down.Levels.Append(Missing).Zip(crossed.Cells, (level, line) => (object?[])[level, .. line.Select(c => $"{c}")])]
            );
        }

        if (statistics.Correlations is { } correlations)
        {
            string[] names = [.. correlations.Fields.Select(field => field.Name)];
            yield return new ResultTable(
                CorrelationsName,
                $"Correlations over {correlations.Rows:N0} rows that have all of these columns{LeftOut(correlations)}",
                ["", .. names],
                [.. names.Zip(correlations.Values, (name, line) => (object?[])[name, .. line.Select(c => $"{c:0.000}")])]
            );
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
}
