using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Renders the declarations as the owner's consent text and as the manual's table.</summary>
internal static class DisclosureText
{
    /// <summary>The consent that allowing a task gives: one paragraph per level and kind of round.</summary>
    public static string Consent(string task) => string.Join("\n\n", Declarations.OfTask(task).Select(Consent));

    /// <summary>One paragraph of the consent text, for aggregation modes with leaders.</summary>
    public static string Consent(Declaration declared) => $"{Heading(declared)}: {declared.Consent(Layout.Masked)}";

    /// <summary>The Markdown table of every task, level and layout, by observer.</summary>
    public static string Table() =>
        string.Join(
            '\n',
            [
                Row("Task", "Level", "Layout", "The server", "One leader", "Other parties", "The result", "Collusion that breaks it"),
                "|---|---|---|---|---|---|---|---|",
                .. Declarations.All.SelectMany(Rows),
            ]
        );

    /// <summary>The Markdown list of caveats.</summary>
    public static string Caveats() =>
        string.Join('\n', Declarations.All.Where(d => d.Caveat is not null).Select(d => $"- **{Heading(d)}.** {d.Caveat}"));

    private static string Heading(Declaration d) =>
        d.Protection is Protection.Training or Protection.ByName ? d.Title : $"{d.Title} ({LevelOf(d)})";

    private static string LevelOf(Declaration d) =>
        d.Protection switch
        {
            Protection.Training => "training",
            Protection.ByName => "by name",
            Protection.Release2 => "release 2",
            Protection.Approved => "approved",
            _ => d.Level!.Value.Name(),
        };

    private static IEnumerable<string> Rows(Declaration d)
    {
        var (leader, parties) = (d.Leader ?? "no more than a party", d.Parties ?? "at most the same as the server");
        if (d.OwnLayout is var (name, collusion))
        {
            return [Line(name, d.Server, "no leaders", parties, collusion)];
        }

        if (d.SumsStaySecret)
        {
            return [Line("coopetitive", d.Server, leader, parties, "two of the three leaders: every sum; all three: every answer")];
        }

        const string Unmasking = "all leaders, with the server if masked: every party's answer";
        return d.Protection == Protection.Dp
            ? [Line("masked, rotating", d.Server, leader, parties, $"{Unmasking}, without noise")]
            :
            [
                Line("masked, rotating", d.Server, leader, parties, $"{Unmasking}; the server and all other parties: one party's answer"),
                Line("plain", "**the same of each single party**", "no leaders", "as in masked", "none is needed"),
            ];

        string Line(string layout, string server, string oneLeader, string others, string broken) =>
            Row(d.Title, LevelOf(d), layout, server, oneLeader, others, d.Result, broken);
    }

    private static string Row(params string[] cells) => $"| {string.Join(" | ", cells)} |";
}
