using DemoFl.Tables;

namespace DemoFl.Marketplace.Members;

/// <summary>Matches and merges the columns of different owners.</summary>
internal static class ColumnMerge
{
    /// <summary>Columns match by name (ignoring case and separators), unit and kind.</summary>
    public static string KeyOf(SchemaField field) => $"{NameKey.Of(field.Name)}\n{field.Unit}\n{field.IsNumeric} {field.HasLevels}";

    /// <summary>
    /// One field that reads every owner's cells: the widest type and bounds, every spelling of yes and no, and the union of the categories.
    /// <see cref="ColumnDifferences"/> finds the categories that may be spellings of each other.
    /// </summary>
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
        if (same.All(IsAnswer) && NotationOfAnswers(same) is { } notation)
        {
            return merged with { Notation = notation };
        }

        bool IsNew(string level) => IndexOf(merged, level) < 0;
        if (!first.HasLevels || same.All(f => f.Type == FieldType.YesNo && !f.Levels.Any(IsNew)))
        {
            return merged;
        }

        merged = merged with { Type = FieldType.Category, Notation = FieldNotation.Detected };
        foreach (var field in same)
        {
            merged = merged with { Levels = [.. merged.Levels, .. field.Levels.Where(IsNew)] };
        }

        return merged;
    }

    /// <summary>The index of the category as which a field reads a text; negative if it has none.</summary>
    public static int IndexOf(SchemaField field, string text)
    {
        if (field.Levels.IndexOf(text) is >= 0 and var listed)
        {
            return listed;
        }

        var spellings = field.Notation.Spellings.Where(spelling => spelling.Text == text);
        return spellings.Select(spelling => spelling.Category).FirstOrDefault(CategoryCells.Meant(field, text));
    }

    /// <summary>Whether a field's values mean no and yes. A schema may also declare a boolean such as female and male.</summary>
    private static bool IsAnswer(SchemaField field)
    {
        if (field.Type != FieldType.YesNo)
        {
            return false;
        }

        bool beginsWithNo = Synonyms.OfAnswer(field.Levels[0]) is "no" or "0" or "negative" or "absent";
        return beginsWithNo && Synonyms.OfAnswer(field.Levels[1]) is "yes" or "1" or "positive" or "present";
    }

    /// <summary>All owners' spellings of no and yes; null if one text has both meanings.</summary>
    private static FieldNotation? NotationOfAnswers(IReadOnlyList<SchemaField> same)
    {
        var no = SpellingsOf(0);
        var yes = SpellingsOf(1);
        return no.Intersect(yes).Any() ? null : FieldNotation.Of(new FieldDocument { FalseValues = no, TrueValues = yes }, same[0]);

        List<string> SpellingsOf(int answer)
        {
            var spellings = same.SelectMany(field => field.Notation.SpellingsOf(answer).Prepend(field.Levels[answer]));
            return [.. spellings.Distinct()];
        }
    }
}
