using System.Globalization;
using System.Net;
using System.Text;
using DemoFl.Reporting;

namespace DemoFl.Rounds.Reporting;

/// <summary>Writes a result as HTML. Its download links hold their files, so that the page can be sent on alone.</summary>
internal static class ResultHtml
{
    private const int MaxSitesNamed = 30;

    /// <summary>The whole page. That of a result with parts has a section for each.</summary>
    public static string PageOf(TaskResult result)
    {
        if (result.Page is { } page)
        {
            return page.Replace("</h1>", $"</h1>{FrontOf(result)}{Paragraphs(result.Diagnostics)}", StringComparison.Ordinal)
                .Replace("</body>", $"{LatexLinks(result)}</body>", StringComparison.Ordinal);
        }

        if (result.Parts is [])
        {
            return PageHead.Around(result.Title, Of(result));
        }

        var sections = result.Parts.Select(part => Of(part.Result with { Methods = [] }));
        string front = $"{FrontOf(result)}<p>{Text(result.Subheading)}</p>\n{Paragraphs(result.OwnDiagnostics)}";
        return PageHead.Join(result.Title, [front, .. sections, $"<footer>{Notes(result)}</footer>\n"]);
    }

    public static string Of(TaskResult result)
    {
        List<string> blocks = [$"<h1>{Text(result.Heading ?? result.Title)}</h1>\n"];
        if (result.Subheading != "")
        {
            blocks.Add($"<p class=\"formula\">{Text(result.Subheading)}</p>\n");
        }

        blocks.Add(FrontOf(result));
        blocks.Add(Paragraphs(result.Diagnostics));
        blocks.Add(FigureOf(result.Figure));
        foreach (var table in result.ShownTables)
        {
            blocks.Add($"<h2>{Text(table.Title)}{LatexLink(result, table, "LaTeX")}</h2>\n{Of(table)}");
        }

        blocks.AddRange(result.FurtherFigures.Select(figure => FigureOf(figure.Svg)));
        blocks.Add(FigureOf(result.SiteFigure));
        blocks.Add(Notes(result));
        return string.Concat(blocks);
    }

    private static string FigureOf(string figure) => figure == "" ? "" : $"<figure>{figure}</figure>\n{FigureLink(figure)}";

    private static string Paragraphs(IEnumerable<Diagnostic> diagnostics) => string.Concat(diagnostics.Select(ParagraphOf));

    private static string ParagraphOf(Diagnostic diagnostic) =>
        $"<p class=\"{DiagnosticJson.NameOf(diagnostic.Severity)}\"><strong>{diagnostic.Severity}:</strong> {Text(diagnostic.Text)} "
        + $"<code>{Text(Diagnostic.TagOf(diagnostic.Code))}</code></p>\n";

    /// <summary>The links to all tables, for a page with a layout of its own.</summary>
    private static string LatexLinks(TaskResult result) =>
        $"<p class=\"downloads\">LaTeX:{string.Concat(result.ShownTables.Select(table => LatexLink(result, table, table.Title)))}</p>\n";

    private static string Notes(TaskResult result) => string.Concat(result.Notes.Select(note => $"<p class=\"note\">{Text(note)}</p>\n"));

    /// <summary>The date, the sites and the methods, as far as the result has them.</summary>
    private static string FrontOf(TaskResult result)
    {
        List<string> facts = [];
        if (result.Date is { } date)
        {
            facts.Add(date.ToString("d MMMM yyyy", CultureInfo.InvariantCulture));
        }

        if (result.Details["sitesAsked"]?.AsArray() is { } sites)
        {
            facts.Add($"Sites: {Prose.List(sites.Select(site => $"{site}"), MaxSitesNamed)}");
        }

        string methods = string.Concat(result.Methods.Select(sentence => $" {sentence}."));
        return (facts is [] ? "" : $"<p>{Text(string.Join(" · ", facts))}</p>\n")
            + (methods is "" ? "" : $"<p class=\"methods\"><strong>Methods.</strong>{Text(methods)}</p>\n");
    }

    private static string Of(ResultTable table)
    {
        var layout = new TableLayout(table);
        var headings = table.Columns.Select((name, i) => $"<th scope=\"col\"{ClassOf(i, isIndented: false)}>{Text(name)}</th>");
        return $"<div class=\"scroll\"><table>\n<thead><tr>{string.Concat(headings)}</tr></thead>\n<tbody>\n"
            + string.Concat(layout.Rows.Select(row => $"<tr>{string.Concat(row.Select(CellOf))}</tr>\n"))
            + "</tbody></table></div>\n";

        string CellOf(TableLayout.Cell cell, int i) =>
            $"<td{ClassOf(i, cell.IsIndented)}{(cell.Padding == "" ? "" : $" data-padding=\"{cell.Padding}\"")}>{Text(cell.Text)}</td>";
        string ClassOf(int i, bool isIndented) => layout.IsNumeric[i] ? "" : $" class=\"{(isIndented ? "text indented" : "text")}\"";
    }

    private static string FigureLink(string figure) =>
        $"<p class=\"downloads\">{Link("Figure as SVG", "figure.svg", "image/svg+xml", FigureFile.Of(figure))}</p>\n";

    private static string LatexLink(TaskResult result, ResultTable table, string label) =>
        Link(label, $"{table.Name}.tex", "application/x-tex", ResultLatex.Of(result, table));

    private static string Link(string label, string file, string type, string content) =>
        $" <a download=\"{Text(file)}\" href=\"data:{type};base64,{Convert.ToBase64String(Encoding.UTF8.GetBytes(content))}\">"
        + $"{Text(label)}</a>";

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
