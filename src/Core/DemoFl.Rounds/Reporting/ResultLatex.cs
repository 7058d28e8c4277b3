using System.Text.RegularExpressions;
using DemoFl.Reporting;

namespace DemoFl.Rounds.Reporting;

/// <summary>Writes a result's table as LaTeX for <c>\input</c>, with booktabs rules, a caption, and the warnings and notes below.</summary>
internal static partial class ResultLatex
{
    /// <summary>A float cannot break across pages, so a table with more rows is a longtable.</summary>
    private const int MaxFloatRows = 35;

    /// <summary>The commands for the letters from U+03B1, which pdfLaTeX does not read as text.</summary>
    private static readonly string[] Greek = (
        @"\alpha \beta \gamma \delta \varepsilon \zeta \eta \theta \iota \kappa \lambda \mu \nu \xi o \pi \rho \varsigma \sigma \tau "
        + @"\upsilon \varphi \chi \psi \omega"
    ).Split(' ');

    public static string Of(TaskResult result, ResultTable table)
    {
        var layout = new TableLayout(table);
        string columns = string.Concat(layout.IsNumeric.Select(isNumeric => isNumeric ? 'r' : 'l'));
        string caption = $@"\caption{{{Escape($"{table.Title} ({result.Title})")}}}";
        string[] head = [@"\toprule", RowOf(table.Columns.Select(Escape)), @"\midrule"];
        var rows = layout.Rows.Select(row => RowOf(row.Zip(layout.IsNumeric, CellOf)));
        string[] notes =
        [
            @"\par\smallskip\footnotesize\raggedright",
            .. result.Diagnostics.Select(d => $@"\textbf{{{d.Severity}:}} {Escape(d.Text)} {Escape(Diagnostic.TagOf(d.Code))}\par"),
            .. result.Notes.Select(note => $@"{Escape(note)}\par"),
        ];
        string[] lines = layout.Rows.Length <= MaxFloatRows ? AsFloat() : AsLongTable();
        return string.Join('\n', lines) + "\n";

        string[] AsFloat() =>
            [
                @"% Needs \usepackage{booktabs}.",
                @"\begin{table}[htbp]",
                @"\centering\small",
                caption,
                @"\smallskip\setlength{\tabcolsep}{4pt}",
                // The box centres a table that is wider than the text.
                $@"\makebox[\linewidth]{{\begin{{tabular}}{{{columns}}}",
                .. head,
                .. rows,
                @"\bottomrule",
                @"\end{tabular}}",
                .. notes,
                @"\end{table}",
            ];

        string[] AsLongTable() =>
            [
                @"% Needs \usepackage{booktabs,longtable}.",
                @"\begingroup\small",
                $@"\begin{{longtable}}{{{columns}}}",
                RowOf([caption]),
                .. head,
                @"\endfirsthead",
                .. head,
                @"\endhead",
                .. rows,
                @"\bottomrule",
                @"\end{longtable}",
                .. notes,
                @"\endgroup",
            ];
    }

    private static string RowOf(IEnumerable<string> cells) => $@"{string.Join(" & ", cells)} \\";

    private static string CellOf(TableLayout.Cell cell, bool isNumeric) =>
        (cell.IsIndented ? @"\quad " : "")
        + Escape(isNumeric ? MinusSign().Replace(cell.Text, "−") : cell.Text)
        + (cell.Padding == "" ? "" : $@"\phantom{{{cell.Padding}}}");

    /// <summary>Text that prints as written, in any font encoding.</summary>
    private static string Escape(string text) => string.Concat(text.Select((_, i) => EscapeAt(text, i)));

    private static string EscapeAt(string text, int i)
    {
        char c = text[i];
        return c switch
        {
            '#' or '$' or '%' or '&' or '_' or '{' or '}' => $@"\{c}",
            '\\' => @"\textbackslash{}",
            '~' => @"\textasciitilde{}",
            '^' => @"\textasciicircum{}",
            '<' => @"\textless{}",
            '>' => @"\textgreater{}",
            '|' => @"\textbar{}",
            '`' => @"\textasciigrave{}",
            '"' => @"\texttt{\char34}",

            // The line break or rule before a row would read these as its argument.
            '[' or '*' when text.AsSpan(0, i).IsWhiteSpace() => $"{{{c}}}",

            // Two of these would become a dash or a quotation mark.
            '-' or '\'' or ',' when i > 0 && text[i - 1] == c => $"{{}}{c}",
            '–' => @"\textendash{}",
            '−' => "$-$",
            '≤' => @"$\leq$",
            '≥' => @"$\geq$",
            '≠' => @"$\neq$",
            '≈' => @"$\approx$",
            '∞' => @"$\infty$",
            'Δ' => @"$\Delta$",
            >= 'α' and <= 'ω' => $"${Greek[c - 'α']}$",
            _ => char.IsControl(c) ? " " : $"{c}",
        };
    }

    [GeneratedRegex(@"(?<![\w.])-(?=[0-9]|Inf)")]
    private static partial Regex MinusSign();
}
