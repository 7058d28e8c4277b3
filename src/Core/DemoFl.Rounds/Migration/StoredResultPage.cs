using System.Net;
using System.Text.RegularExpressions;
using System.Xml;
using DemoFl.Reporting;

namespace DemoFl.Rounds.Reporting;

/// <summary>Reads release 3's result.html, the only file in which it stored a figure and the tables that people see.</summary>
internal static partial class StoredResultPage
{
    /// <summary>The result, with text in every cell. Null for any other page, such as that of statistics.</summary>
    public static TaskResult? Read(string page)
    {
        if (PageHead.BodyOf(page) is not { } body || Body().Match(body.ReplaceLineEndings("\n")) is not { Success: true } match)
        {
            return null;
        }

        string[] captions = TextsOf(match, "caption");
        var bodies = match.Groups["rows"].Captures;
        var tables = captions.Select((caption, i) => TableOf(i, caption, bodies[i].Value));
        var result = new TaskResult(TextsOf(match, "title")[0], [.. tables])
        {
            Diagnostics = [.. TextsOf(match, "warning").Select(GeneralCodes.OfText)],
            Notes = TextsOf(match, "note"),
            Figure = match.Groups["figure"].Value,
        };
        return IsIntact(result) ? result : null;
    }

    private static ResultTable TableOf(int index, string title, string markup)
    {
        string[][] rows = [.. Row().Matches(markup).Select(row => TextsOf(row, "cell"))];
        return new ResultTable($"table-{index + 1}", title, rows[0], rows[1..]);
    }

    private static string[] TextsOf(Match match, string group) =>
        [.. match.Groups[group].Captures.Select(capture => WebUtility.HtmlDecode(capture.Value))];

    /// <summary>A page that was edited by hand may have a short row or a broken figure.</summary>
    private static bool IsIntact(TaskResult result)
    {
        try
        {
            _ = result.Figure == "" ? "" : FigureFile.Of(result.Figure);
            return result.Tables.All(table => table.Rows.All(row => row.Length == table.Columns.Count));
        }
        catch (XmlException)
        {
            return false;
        }
    }

    [GeneratedRegex(
        @"\A\n<h1>(?<title>[^<]*)</h1>(?><p>Warning: (?<warning>[^<]*)</p>)*"
            + @"(?<figure>(?><svg class=""figure"" viewBox=""0 0 [0-9]+ [0-9]+"".*?</svg>))?"
            + @"(<h2>(?<caption>[^<]*)</h2><div class=""scroll""><table>\n(?<rows>(<tr>(<t[hd]>[^<]*</t[hd]>)+</tr>\n)+)</table></div>\n)*"
            + @"(<p>(?<note>[^<]*)</p>)*\z",
        RegexOptions.Singleline | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Body();

    [GeneratedRegex("<tr>(?:<t[hd]>(?<cell>[^<]*)</t[hd]>)+</tr>")]
    private static partial Regex Row();
}
