using DemoFl.Tables;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// What a schema file says about a field beyond the canonical form. The coordinator decides it, so that all parties agree.
/// </summary>
/// <param name="Title">The label for people, if any.</param>
/// <param name="Labels">The same for each category, if any has one.</param>
/// <param name="IsOrdered">Whether the categories form a scale.</param>
/// <param name="Event">The one of two categories whose words mark it as the event, if they are clear.</param>
internal sealed record ColumnNotes(string? Title = null, string[]? Labels = null, bool IsOrdered = false, int? Event = null)
{
    public static ColumnNotes Of(SchemaField field) =>
        new(
            field.Title,
            field.CategoryLabels.SequenceEqual(field.Levels) ? null : [.. field.CategoryLabels],
            field.IsOrdered,
            field.EventByWords
        );
}
