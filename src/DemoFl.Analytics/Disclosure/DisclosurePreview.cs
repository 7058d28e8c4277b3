using DemoFl.Analytics.Studies;

namespace DemoFl.Learning;

/// <summary>Tells an owner what questions would reveal about single rows of theirs, together and with the earlier answers.</summary>
internal static class DisclosurePreview
{
    /// <summary>Sentences for the owner alone, each disclosure once. Nothing is recorded.</summary>
    public static string[] Of(OwnerTableSource source, IReadOnlyList<(string Name, StudyQuestion Question)> questions, CancellationToken cancellation) =>
        [];
}
