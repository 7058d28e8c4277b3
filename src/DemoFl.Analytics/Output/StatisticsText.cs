using System.Globalization;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Analytics.Output;

/// <summary>Formats statistics as text tables.</summary>
internal static class StatisticsText
{
    /// <summary>Probabilities of the quantiles shown.</summary>
    public static readonly double[] Shares = [0.05, 0.25, 0.5, 0.75, 0.95];

    public static void Write(TableStatistics statistics, TextWriter output)
    {
        output.WriteLine($"{statistics.Rows} rows");
        output.WriteLine();
        var numbers = new TextTable([
            "column",
            "values",
            "missing",
            "mean",
            "std. dev.",
            .. Shares.Select(s => string.Create(CultureInfo.InvariantCulture, $"{s:0%}")),
        ]);
        foreach (var field in statistics.Fields.Where(f => !f.Field.HasLevels))
        {
            numbers.Add([
                field.Field.Name,
                $"{field.Values}",
                $"{field.Missing}",
                field.Mean is { } mean ? field.TextOf(mean) : "-",
                Text(field.Deviation),
                .. Shares.Select(s => Quantile(field, s)),
            ]);
        }

        numbers.Write(output);
        output.WriteLine();
        var levels = new TextTable("column", "category", "rows");
        foreach (var field in statistics.Fields.Where(f => f.Field.HasLevels))
        {
            foreach (var cell in field.Cells)
            {
                levels.Add(field.Field.Name, cell.Label, $"{cell.Rows}");
            }

            levels.Add(field.Field.Name, "(missing)", $"{field.Missing}");
        }

        levels.Write(output);
        foreach (var crossed in statistics.Crossed)
        {
            output.WriteLine();
            var table = new TextTable([
                TextTable.Printable($"{crossed.Down.Name} / {crossed.Across.Name}"),
                .. crossed.Across.Levels.Append("(missing)").Select(TextTable.Printable),
            ]);
            foreach (var (level, line) in crossed.Down.Levels.Append("(missing)").Zip(crossed.Cells))
            {
                table.Add([level, .. line.Select(c => $"{c}")]);
            }

            table.Write(output);
        }

        if (statistics.Correlations is { } correlations)
        {
            output.WriteLine();
            output.WriteLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"Correlations over {correlations.Rows:N0} rows that have all of these columns{LeftOut(correlations)}"
                )
            );
            var table = new TextTable(["", .. correlations.Fields.Select(f => TextTable.Printable(f.Name))]);
            foreach (var (field, line) in correlations.Fields.Zip(correlations.Values))
            {
                table.Add([field.Name, .. line.Select(c => c.ToString("0.000", CultureInfo.InvariantCulture))]);
            }

            table.Write(output);
        }

        output.WriteLine();
        output.WriteLine("Quantiles are given as a range (a..b) or a bound, because an exact one would be a single row's value.");
        output.WriteLine(Note(statistics));
    }

    /// <summary>The footnote that explains the tilde on noisy counts.</summary>
    public static string Note(TableStatistics statistics) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"~ has noise of about {statistics.Noise:0} rows: the exact count is too small, would reveal a small count, or was not requested."
        );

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
