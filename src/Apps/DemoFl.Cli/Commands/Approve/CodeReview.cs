using System.Text;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Storage;

namespace DemoFl.Cli.Commands;

/// <summary>A request's code for its reviewer: the difference from the last approved version, and then every file.</summary>
internal static class CodeReview
{
    /// <summary>The sections about code. There are several if a server has announced other code for a waiting job.</summary>
    public static IEnumerable<FiledSection> SectionsIn(Request request) => request.Sections.Where(one => one.Ask.Kind == AskKind.Code);

    /// <summary>Marks the code as shown; empty for other requests. Each line begins with '+', '-' or a space, and its number.</summary>
    public static RequestSection[] Of(ShownRequest shown) => [.. SectionsIn(shown.Request).SelectMany(code => Of(code, shown.StateFolder))];

    public static RequestSection[] Of(CodeArchive code, CodeArchive? approved)
    {
        var changes = approved is null ? [] : Changes(approved, code);
        var files = code.Files.Keys.Select(name => Listing(code, name));
        return [.. changes, .. files];
    }

    private static RequestSection[] Of(FiledSection section, string state)
    {
        var store = new CodeStore(state, section.Place.Name);
        if (store.Find(section.Ask) is not { } code)
        {
            return [new("The node's copy of this code is damaged. It is replaced when the job is submitted again.", [])];
        }

        store.MarkShown(section.Ask);
        return Of(code, store.ApprovedBefore(section.Decision.Time));
    }

    private static RequestSection Listing(CodeArchive code, string name)
    {
        var lines = LinesOf(code, name).Select((text, index) => new DiffLine(' ', index + 1, text));
        return new RequestSection($"File {name}", [.. lines.Select(Show)]);
    }

    private static IEnumerable<RequestSection> Changes(CodeArchive approved, CodeArchive code)
    {
        foreach (string name in code.Files.Keys.Union(approved.Files.Keys))
        {
            string? before = approved.Files.GetValueOrDefault(name);
            string? after = code.Files.GetValueOrDefault(name);
            if (before == after)
            {
                continue;
            }

            string change = (before, after) switch
            {
                (null, _) => "Added",
                (_, null) => "Removed",
                _ => "Changed",
            };
            var lines = LineDiff.Of(LinesOf(approved, name), LinesOf(code, name));
            yield return new($"{change} since the approved version {approved.Hash[..12]}: {name}", [.. lines.Select(Show)]);
        }
    }

    private static string[] LinesOf(CodeArchive code, string name) => code.Files.GetValueOrDefault(name)?.Split('\n') ?? [];

    private static string Show(DiffLine line) =>
        $"{line.Mark}{line.Number, 5} | {string.Concat(line.Text.TrimEnd('\r').EnumerateRunes().Select(Visible))}";

    /// <summary>Any other character may be invisible, reorder its line, or look like an ASCII letter.</summary>
    private static string Visible(Rune letter) =>
        letter.Value is (>= ' ' and <= '~') or (>= 0xC0 and <= 0xFF) or '\t' ? letter.ToString() : $"<U+{letter.Value:X4}>";
}
