using DemoFl.Tables;

namespace DemoFl.Marketplace.Members;

/// <summary>Matches and merges the columns of different owners.</summary>
internal static class ColumnMerge
{
    /// <summary>Columns match by name (ignoring case and separators), unit and kind.</summary>
    public static string KeyOf(SchemaField field) => $"{NameKey.Of(field.Name)}\n{field.Unit}\n{field.IsNumeric} {field.HasLevels}";

    /// <summary>One field that reads every owner's cells: the widest type and bounds, and the union of the categories.</summary>
    public static SchemaField Of(IReadOnlyList<SchemaField> same)
    {
        var first = same[0];
        var merged = new SchemaField(first.Name, same.Any(f => f.Type == FieldType.Number) ? FieldType.Number : first.Type)
        {
            Unit = first.Unit,
            Levels = first.Levels,
            Parts = first.Parts,
            Missing = [.. same.SelectMany(f => f.Missing).Distinct()],
            Minimum = same.Any(f => f.Minimum is null) ? null : same.Min(f => f.Minimum),
            Maximum = same.Any(f => f.Maximum is null) ? null : same.Max(f => f.Maximum),
            Notation = same.All(f => f.Notation == first.Notation) ? first.Notation : FieldNotation.Detected,
        };
        bool IsNew(string level) => !merged.Levels.Contains(level) && CategoryCells.Meant(merged, level) < 0;
        if (!first.HasLevels || same.All(f => f.Type == FieldType.YesNo && !f.Levels.Any(IsNew)))
        {
            return merged;
        }

        merged = merged with { Type = FieldType.Category };
        foreach (var field in same)
        {
            merged = merged with { Levels = [.. merged.Levels, .. field.Levels.Where(IsNew)] };
        }

        return merged;
    }
}
