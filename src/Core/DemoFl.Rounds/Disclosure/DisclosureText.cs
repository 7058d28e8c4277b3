using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Rounds;

/// <summary>Renders the declarations as the owner's consent text.</summary>
internal static class DisclosureText
{
    /// <summary>The consent that allowing a task gives: one paragraph per level and kind of round.</summary>
    public static string Consent(string task) => string.Join("\n\n", Declarations.OfTask(task).Select(Consent));

    /// <summary>One paragraph of the consent text, for aggregation modes with leaders.</summary>
    public static string Consent(Declaration declared) => $"{Heading(declared)}: {declared.Consent(Layout.Masked)}";

    private static string Heading(Declaration d) =>
        d.Protection is Protection.Training or Protection.ByName ? d.Title : $"{d.Title} ({LevelOf(d)})";

    private static string LevelOf(Declaration d) =>
        d.Protection switch
        {
            Protection.WithoutLevel => "without a level",
            Protection.Approved => "approved",
            _ => d.Level!.Value.Name(),
        };
}
