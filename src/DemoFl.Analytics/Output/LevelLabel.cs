using System.Net;
using DemoFl.Learning;

namespace DemoFl.Analytics.Output;

/// <summary>Adds the protection level and warnings to every format of a result.</summary>
internal static class LevelLabel
{
    public static TaskResult AtLevel(this TaskResult result, Protection level, int sites)
    {
        result.Details["sites"] = sites;
        result = level == Protection.Release2 ? result with { Warnings = [.. result.Warnings, Release2Rounds.Warning] } : result;
        return result.Labelled(QueryLevels.NameOf(level), $"{sites} sites; protection level {QueryLevels.NameOf(level)}.");
    }

    public static TaskResult Labelled(this TaskResult result, string level, string note)
    {
        result.Details["level"] = level;
        var warnings = result.Warnings.Select(warning => TextTable.Printable($"WARNING: {warning}")).ToList();
        string html = $"{ResultHtml.Warnings(result.Warnings)}<p>{WebUtility.HtmlEncode(note)}</p>\n";
        return result with
        {
            Notes = [.. result.Notes, note],
            Page = result.Page?.Replace("</h1>", $"</h1>{html}", StringComparison.Ordinal),
            Text = result.Text is null ? null : Write,
        };

        void Write(TextWriter output)
        {
            warnings.ForEach(output.WriteLine);
            result.Text!(output);
            output.WriteLine(note);
        }
    }
}
