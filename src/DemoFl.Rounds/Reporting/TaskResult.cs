using System.Net;
using System.Text.Json.Nodes;

namespace DemoFl.Reporting;

/// <summary>The answer to a query, from which its text, JSON, CSV and HTML are written.</summary>
internal sealed record TaskResult(string Title, IReadOnlyList<ResultTable> Tables)
{
    /// <summary>Sentences that come before the tables.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Sentences that follow the tables.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Further JSON fields.</summary>
    public JsonObject Details { get; init; } = [];

    /// <summary>The tables that people see, if they are laid out differently from those for programs.</summary>
    public IReadOnlyList<ResultTable>? Shown { get; init; }

    /// <summary>A plot as SVG markup, or empty.</summary>
    public string Figure { get; init; } = "";

    /// <summary>Replaces the default text.</summary>
    public Action<TextWriter>? Text { get; init; }

    /// <summary>Replaces the default HTML page.</summary>
    public string? Page { get; init; }

    public JsonObject ToJson(string task)
    {
        var json = Details.DeepClone().AsObject();
        json.Insert(0, "task", task);
        json["title"] = Title;
        json["tables"] = new JsonArray([.. Tables.Select(table => table.ToJson())]);
        json["warnings"] = JsonOutput.ArrayOf(Warnings);
        json["notes"] = JsonOutput.ArrayOf(Notes);
        return json;
    }

    public string ToText()
    {
        using var text = new StringWriter();
        (Text ?? WriteText)(text);
        return text.ToString();
    }

    public string ToPage() => Page ?? PageHead.Around(Title, ToHtml());

    /// <summary>The result as part of a page.</summary>
    public string ToHtml() =>
        Elements("h1", [Title])
        + Elements("p", Warnings.Select(warning => $"Warning: {warning}"))
        + Figure
        + string.Concat((Shown ?? Tables).Select(HtmlOf))
        + Elements("p", Notes);

    private static string HtmlOf(ResultTable table) =>
        $"{Elements("h2", [table.Title])}<div class=\"scroll\"><table>\n<tr>{Elements("th", table.Columns)}</tr>\n"
        + string.Concat(table.Rows.Select(row => $"<tr>{Elements("td", row.Select(ResultTable.TextOf))}</tr>\n"))
        + "</table></div>\n";

    private static string Elements(string tag, IEnumerable<string> texts) =>
        string.Concat(texts.Select(text => $"<{tag}>{WebUtility.HtmlEncode(text)}</{tag}>"));

    private void WriteText(TextWriter output)
    {
        WriteLines([.. Warnings.Select(warning => $"WARNING: {warning}"), Title]);
        var tables = Shown ?? Tables;
        foreach (var table in tables)
        {
            WriteLines(tables.Count > 1 ? ["", table.Title] : [""]);
            var text = new TextTable([.. table.Columns.Select(TextTable.Printable)]);
            foreach (var row in table.Rows)
            {
                text.Add(row.Select(ResultTable.TextOf));
            }

            text.Write(output);
        }

        WriteLines(["", .. Notes]);

        void WriteLines(string[] lines) => output.WriteLine(string.Join(output.NewLine, lines.Select(TextTable.Printable)));
    }
}
