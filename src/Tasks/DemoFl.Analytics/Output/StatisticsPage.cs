using System.Globalization;
using System.Net;
using System.Text;

namespace DemoFl.Analytics.Output;

/// <summary>Renders statistics as a self-contained HTML page without scripts. All schema text is escaped.</summary>
internal static class StatisticsPage
{
    public static string Of(TableStatistics statistics)
    {
        var page = new StringBuilder();
        string note = StatisticsText.Note(statistics) + StatisticsText.NoisyQuantilesNote(statistics);
        page.Append(
            CultureInfo.InvariantCulture,
            $"<h1>{statistics.Rows} rows of all tables</h1>\n<p>{Text(note)}</p>\n<h2>Columns</h2>\n<div class=\"columns\">\n"
        );
        foreach (var field in statistics.Fields)
        {
            AddField(page, field);
        }

        page.Append("</div>\n");
        foreach (var crossed in statistics.Crossed)
        {
            page.Append(CultureInfo.InvariantCulture, $"<h2>{Text(crossed.Down.Name)} and {Text(crossed.Across.Name)}</h2>\n");
            double most = Math.Max(1, crossed.Cells.SelectMany(c => c).Max(c => c.Rows));
            var shaded = crossed.Cells.Select(line => line.Select(count => ($"{count}", count.Rows / most)));
            var lines = crossed.Down.Levels.Append("(missing)").Zip(shaded);
            AddTable(page, crossed.Across.Levels.Append("(missing)"), lines);
        }

        if (statistics.Correlations is { } correlations)
        {
            page.Append(
                CultureInfo.InvariantCulture,
                $"<h2>Correlations</h2>\n<p>Over {correlations.Rows:N0} rows that have all of these columns{StatisticsText.LeftOut(correlations)}.</p>\n"
            );
            var names = correlations.Fields.Select(field => field.Name);
            var shaded = correlations.Values.Select(line => line.Select(r => (r.ToString("0.00", CultureInfo.InvariantCulture), r)));
            AddTable(page, names, names.Zip(shaded));
        }

        return PageHead.Around("Statistics of all tables", page.ToString());
    }

    private static void AddField(StringBuilder page, FieldStatistics field)
    {
        string unit = field.Field.Unit is { } known ? $", {known}" : "";
        page.Append(
            CultureInfo.InvariantCulture,
            $"<section>\n<h3>{Text(field.Field.Name + unit)}</h3>\n<p>{field.Values} values, {field.Missing} missing</p>\n"
        );
        if (field.Mean is { } mean)
        {
            string deviation = StatisticsText.Text(field.Deviation);
            string median = StatisticsText.Quantile(field, 0.5);
            page.Append("<p>").Append(Text($"mean {field.TextOf(mean)}, standard deviation {deviation}, median {median}")).Append("</p>\n");
        }

        if (field.Field.HasLevels)
        {
            double most = Math.Max(1, field.Cells.Max(c => c.Rows.Rows));
            foreach (var cell in field.Cells)
            {
                double share = 100 * cell.Rows.Rows / most;
                page.Append(
                    CultureInfo.InvariantCulture,
                    $"<div class=\"level\"><span>{Text(cell.Label)}</span><i style=\"width:{share:0.#}%\"></i><span>{cell.Rows}</span></div>\n"
                );
            }
        }
        else
        {
            AddHistogram(page, field);
        }

        page.Append("</section>\n");
    }

    /// <summary>Draws a density histogram, since bins differ in width. The unbounded end bins get the median width.</summary>
    private static void AddHistogram(StringBuilder page, FieldStatistics field)
    {
        double[] widths = [.. field.Cells.Select(c => c.To - c.From).Where(double.IsFinite).Order()];
        if (widths.Length == 0)
        {
            return;
        }

        double usual = widths[widths.Length / 2],
            all = widths.Sum() + (usual * (field.Cells.Length - widths.Length)),
            at = 0;
        double highest = field.Cells.Max(c => c.Rows.Rows / WidthOf(c));
        page.Append("<svg viewBox=\"0 0 600 100\" preserveAspectRatio=\"none\" role=\"img\">\n");
        foreach (var cell in field.Cells)
        {
            double width = 600 * WidthOf(cell) / all,
                height = highest > 0 ? 100 * cell.Rows.Rows / WidthOf(cell) / highest : 0;
            string look = double.IsFinite(cell.To - cell.From) ? "" : " class=\"open\"";
            page.Append(
                    CultureInfo.InvariantCulture,
                    $"<rect{look} x=\"{at:0.##}\" y=\"{100 - height:0.##}\" width=\"{Math.Max(0.5, width - 1):0.##}\" height=\"{height:0.##}\">"
                )
                .Append(CultureInfo.InvariantCulture, $"<title>{Text(cell.Label)}: {cell.Rows}</title></rect>\n");
            at += width;
        }

        page.Append(
            CultureInfo.InvariantCulture,
            $"</svg>\n<div class=\"ends\"><span>{Text(field.Cells[0].Label)}</span><span>{Text(field.Cells[^1].Label)}</span></div>\n"
        );

        double WidthOf(CountedCell cell) => double.IsFinite(cell.To - cell.From) ? cell.To - cell.From : usual;
    }

    /// <summary>Adds a table whose cells are shaded by a value from -1 to 1.</summary>
    private static void AddTable(
        StringBuilder page,
        IEnumerable<string> columns,
        IEnumerable<(string Name, IEnumerable<(string Text, double Share)> Cells)> lines
    )
    {
        page.Append("<div class=\"scroll\"><table>\n<tr><th></th>")
            .AppendJoin("", columns.Select(c => $"<th>{Text(c)}</th>"))
            .Append("</tr>\n");
        foreach (var (name, cells) in lines)
        {
            page.Append(CultureInfo.InvariantCulture, $"<tr><th>{Text(name)}</th>");
            foreach (var (text, share) in cells)
            {
                string colour = share < 0 ? "200 80 60" : "60 120 200";
                page.Append(
                    CultureInfo.InvariantCulture,
                    $"<td style=\"background:rgb({colour} / {(double.IsNaN(share) ? 0 : Math.Abs(share) * 0.6):0.##})\">{Text(text)}</td>"
                );
            }

            page.Append("</tr>\n");
        }

        page.Append("</table></div>\n");
    }

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
