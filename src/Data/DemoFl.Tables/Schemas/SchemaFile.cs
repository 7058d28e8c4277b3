using System.Globalization;
using System.Text.Json;

namespace DemoFl.Tables;

/// <summary>
/// The form of a schema that people edit and other Table Schema tools read: the canonical form plus the properties that nodes do not need.
/// </summary>
internal static class SchemaFile
{
    public const string Drafted = "drafted";

    /// <summary>The <c>rdfType</c> of a column of identifiers.</summary>
    public const string IdentifierType = "https://schema.org/identifier";

    private static readonly string[] Annotations = ["title", "example", "rdfType", "categoriesOrdered", "floatNumber", Drafted];

    public static FieldDocument DocumentOf(SchemaField field)
    {
        var canonical = SchemaText.DocumentOf(field);
        var source = field.Source;
        if (field.IsExcluded)
        {
            return source;
        }

        // Other tools know no default markers, and a field's list replaces even the empty cell.
        string[] missing = [.. field.Markers.Concat(field.Missing).Prepend("").Distinct().Except(field.Levels)];
        bool isTime = source.Type == "time" && field.IsNumeric && IsTimeOfDay(field.Minimum) && IsTimeOfDay(field.Maximum);
        var constraints = source.Constraints?.Others is { } others
            ? (canonical.Constraints ?? new()) with
            {
                Others = others,
            }
            : canonical.Constraints;
        return canonical with
        {
            Type = isTime || (field.Type == FieldType.Date && source.Type == "datetime") ? source.Type : canonical.Type,
            Format = field.IsNumeric && !isTime ? null : source.Format,
            DecimalChar = source.DecimalChar,
            GroupChar = source.GroupChar,
            DetectMarks = source.DetectMarks,
            BareNumber = source.BareNumber,
            Censored = source.Censored,
            Center = source.Center,
            Scale = source.Scale,
            Categories = canonical.Categories?.ConvertAll(category => Labelled(source, category.ToString()) ?? category),
            FalseValues = canonical.FalseValues?.Union(source.FalseValues ?? []).ToList(),
            TrueValues = canonical.TrueValues?.Union(source.TrueValues ?? []).ToList(),
            Constraints =
                isTime && constraints is not null
                    ? constraints with
                    {
                        Minimum = Clock(constraints.Minimum),
                        Maximum = Clock(constraints.Maximum),
                    }
                    : constraints,
            MissingValues = missing is [""] or [] ? null : [.. missing.Select(SchemaText.Element)],
            Others = source.Others,
        };
    }

    /// <summary>The field's properties that have no effect, although their author may expect one.</summary>
    public static string[] Ignored(SchemaField field)
    {
        var source = field.Source;
        var unknown = (source.Others ?? []).Concat(source.Constraints?.Others ?? []);
        var others = unknown.Select(p => p.Key).Except(Annotations);
        (string Name, JsonElement? Value)[] unused = SchemaText.FixedScaleOf(field) is null
            ? [("center", source.Center), ("scale", source.Scale)]
            : [];
        unused = field.Censored is null ? [.. unused, ("censored", source.Censored)] : unused;
        var stated = unused.Where(p => p.Value is not null).Select(p => p.Name);
        return field.IsExcluded ? [] : [.. others, .. stated];
    }

    /// <summary>The <c>label</c> of a category, or null.</summary>
    public static string? LabelOf(FieldDocument source, string category) => Labelled(source, category)?.GetProperty("label").ToString();

    private static JsonElement? Labelled(FieldDocument source, string category)
    {
        foreach (var entry in source.Categories ?? [])
        {
            if (entry.ValueKind != JsonValueKind.Object)
            {
                continue;
            }

            bool isMeant = entry.TryGetProperty("value", out var value) && value.ToString() == category;
            if (isMeant && entry.TryGetProperty("label", out var label) && label.ToString().Length > 0)
            {
                return entry;
            }
        }

        return null;
    }

    private static bool IsTimeOfDay(double? bound) =>
        bound is not { } seconds || (seconds is >= 0 and < DurationCell.SecondsPerDay && double.IsInteger(seconds));

    private static JsonElement? Clock(JsonElement? bound) =>
        bound is { } seconds
            ? SchemaText.Element(TimeSpan.FromSeconds(seconds.GetDouble()).ToString("c", CultureInfo.InvariantCulture))
            : null;
}
