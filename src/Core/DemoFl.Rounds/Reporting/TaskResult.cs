using System.Text.Json.Nodes;
using DemoFl.Rounds.Reporting;

namespace DemoFl.Reporting;

/// <summary>The answer to a query, from which its text, JSON, CSV, HTML and LaTeX are written.</summary>
internal sealed record TaskResult(string Title, IReadOnlyList<ResultTable> Tables)
{
    /// <summary>The field of result.json that has <see cref="ShownToJson"/>.</summary>
    public const string ShownField = "shown";

    /// <summary>The field that has <see cref="Notes"/>.</summary>
    public const string NotesField = "notes";

    /// <summary>The page's heading in words, if the title has a formula; otherwise null.</summary>
    public string? Heading { get; init; }

    /// <summary>The line beneath the heading, such as the formula; or empty.</summary>
    public string Subheading { get; init; } = "";

    /// <summary>The sentences of the page's paragraph of methods, without their full stops.</summary>
    public IReadOnlyList<string> Methods { get; init; } = [];

    /// <summary>The day of the last round, in UTC; null if unknown.</summary>
    public DateOnly? Date { get; init; }

    /// <summary>The findings that come before the tables, including those of <see cref="Parts"/>.</summary>
    public IReadOnlyList<Diagnostic> Diagnostics { get; init; } = [];

    /// <summary>The diagnostics that no part shows.</summary>
    public IEnumerable<Diagnostic> OwnDiagnostics =>
        Diagnostics.ExceptBy(DiagnosticsOf(Parts).Select(diagnostic => diagnostic.Key), diagnostic => diagnostic.Key);

    /// <summary>Sentences that follow the tables.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Further JSON fields.</summary>
    public JsonObject Details { get; init; } = [];

    /// <summary>The tables that people see, if they are laid out differently from those for programs.</summary>
    public IReadOnlyList<ResultTable>? Shown { get; init; }

    public IReadOnlyList<ResultTable> ShownTables => Shown ?? Tables;

    /// <summary>A plot as an inline svg element with a viewBox, or empty.</summary>
    public string Figure { get; init; } = "";

    /// <summary>The forest plot of single sites in the same form, or empty.</summary>
    public string SiteFigure { get; init; } = "";

    /// <summary>Other plots in the same form, each with the name that its file gets.</summary>
    public IReadOnlyList<(string Name, string Svg)> FurtherFigures { get; init; } = [];

    /// <summary>The JSON of a fitted formula, or empty.</summary>
    public string Model { get; init; } = "";

    /// <summary>The results that this one joins, by name. Each has LaTeX tables and a figure of its own.</summary>
    public IReadOnlyList<(string Name, TaskResult Result)> Parts { get; init; } = [];

    /// <summary>Replaces the default text that follows <see cref="OwnDiagnostics"/>.</summary>
    public Action<TextWriter>? Text { get; init; }

    /// <summary>Replaces the default HTML page.</summary>
    public string? Page { get; init; }

    /// <summary>The result with further diagnostics and a last note, also in a text and a page that have their own layout.</summary>
    public TaskResult With(IReadOnlyList<Diagnostic> diagnostics, string note)
    {
        string html = $"<p>{System.Net.WebUtility.HtmlEncode(note)}</p>\n";
        return this with
        {
            Diagnostics = [.. diagnostics.Concat(Diagnostics).WithoutRepeats()],
            Notes = [.. Notes, note],
            Page = Page?.Replace("</h1>", $"</h1>{html}", StringComparison.Ordinal),
            Text = Text is null ? null : Write,
        };

        void Write(TextWriter output)
        {
            Text!(output);
            output.WriteLine(TextTable.Printable(note));
        }
    }

    /// <summary>The diagnostics of parts, as the result that joins them lists them.</summary>
    public static IEnumerable<Diagnostic> DiagnosticsOf(IEnumerable<(string Name, TaskResult Result)> parts) =>
        parts.SelectMany(part => part.Result.Diagnostics.Select(diagnostic => diagnostic.Within(part.Name)));

    public JsonObject ToJson(string task)
    {
        var json = Details.DeepClone().AsObject();
        json.Insert(0, "task", task);
        json["title"] = Title;
        json["tables"] = new JsonArray([.. Tables.Select(table => table.ToJson())]);
        DiagnosticJson.AddTo(json, Diagnostics);
        json[NotesField] = JsonOutput.ArrayOf(Notes);
        return json;
    }

    /// <summary>Each diagnostic is one line that ends in its tag, by which a command leaves out the ignored ones.</summary>
    public string ToText()
    {
        using var text = new StringWriter();
        foreach (var diagnostic in Text is null ? Diagnostics : OwnDiagnostics)
        {
            text.WriteLine(TextTable.Printable(diagnostic.ToString()));
        }

        (Text ?? WriteText)(text);
        return text.ToString();
    }

    /// <summary>The tables that people see, with each cell as they read it.</summary>
    public JsonArray ShownToJson()
    {
        var asRead = ShownTables.Select(table => table with { Rows = [.. table.Texts()] });
        return [.. asRead.Select(table => table.ToJson())];
    }

    public string ToPage() => ResultHtml.PageOf(this);

    private void WriteText(TextWriter output)
    {
        WriteLines([Title]);
        var tables = ShownTables;
        foreach (var table in tables)
        {
            WriteLines(tables.Count > 1 ? ["", table.Title] : [""]);
            table.Write(output);
        }

        WriteLines(["", .. Notes]);

        void WriteLines(string[] lines) => output.WriteLine(string.Join(output.NewLine, lines.Select(TextTable.Printable)));
    }
}
