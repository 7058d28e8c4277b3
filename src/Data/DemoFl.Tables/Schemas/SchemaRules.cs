using System.Collections.Immutable;

namespace DemoFl.Tables;

/// <summary>Schema validation.</summary>
internal static class SchemaRules
{
    /// <summary>All errors, one clause each.</summary>
    public static IEnumerable<string> Errors(ImmutableArray<SchemaField> fields, string? target, string? identifier)
    {
        if (fields.Length is 0 or > TableReader.MaxColumns)
        {
            yield return $"it has {fields.Length} fields, 1 to {TableReader.MaxColumns} are allowed";
        }

        foreach (var twice in fields.CountBy(f => f.Name).Where(f => f.Value > 1))
        {
            yield return $"'{twice.Key}' is there {twice.Value} times";
        }

        foreach (string? named in new[] { target, identifier })
        {
            if (named is not null && fields.All(f => f.Name != named))
            {
                yield return $"there is no field '{named}', which is the {(named == target ? "target" : "primaryKey")}";
            }
        }

        if (fields.Any(f => f.Name == target && f.IsExcluded))
        {
            yield return $"the target '{target}' has \"exclude\": true";
        }
        else if (
            target is not null
            && (target == identifier || fields.Any(f => f.Name == target && f.Type is FieldType.Date or FieldType.Text))
        )
        {
            yield return $"the target '{target}' is {(target == identifier ? "the primaryKey" : "a date or text")}; it must be a number, a category or yes/no";
        }

        foreach (var kept in fields.Where(f => f.KeptBy is not null && (f.Name == identifier || !IsAsKept(f))))
        {
            yield return $"'{kept.Name}' is a kept column, so it is a number, a boolean or a category, and no key; it is not parsed, "
                + "and takes no constraints, missingValues, rareAs or censored";
        }

        foreach (string error in fields.SelectMany(Errors))
        {
            yield return error;
        }
    }

    private static bool IsAsKept(SchemaField field) =>
        field is { Type: FieldType.Number or FieldType.YesNo or FieldType.Category, Minimum: null, Maximum: null }
        && field is { Missing: [], MissingRanges: [], RareAs: null, Censored: null };

    private static IEnumerable<string> Errors(SchemaField field)
    {
        if (string.IsNullOrWhiteSpace(field.Name))
        {
            yield return "a field has no name";
        }

        int least = field.Type == FieldType.Category ? 1 : 2,
            most = field.Type == FieldType.Category ? SchemaField.MaxLevels : 2;
        if (
            field.HasLevels
            && (
                field.Levels.Length < least
                || field.Levels.Length > most
                || field.Levels.Distinct(StringComparer.Ordinal).Count() != field.Levels.Length
            )
        )
        {
            yield return $"'{field.Name}' has {field.Levels.Length} categories, and needs {(least == most ? "2" : $"{least} to {most}")} that differ";
        }

        if (field is { Fill: FillIn.Median, IsScaled: false })
        {
            yield return $"'{field.Name}' is imputed with the median, which needs its standard deviation: leave \"scaled\": false out";
        }

        if ((field.Fill == FillIn.Median && !field.IsNumeric) || (field.Fill == FillIn.MostFrequent && !field.HasLevels))
        {
            yield return $"'{field.Name}' is imputed with the {(field.Fill == FillIn.Median ? "median, which only numbers have" : "mode, which only categorical fields have")}";
        }

        if (field.RareAs is not (null or SchemaField.AsMissing) && double.IsNaN(field.RareValue))
        {
            yield return $"'{field.Name}' has the rareAs '{field.RareAs}', which is neither one of its categories nor 'missing'";
        }

        if (field.MissingRanges.Any(range => range is null or { Minimum: null, Maximum: null } || range.Minimum > range.Maximum))
        {
            yield return $"'{field.Name}' has an empty entry in missingRanges; write each as {{\"minimum\": 97, \"maximum\": 99}}";
        }

        if (field is { Type: FieldType.Date, MissingRanges: not [] })
        {
            yield return $"'{field.Name}' has missingRanges, which only numbers have; list its placeholders in missingValues";
        }

        if (field.Minimum > field.Maximum)
        {
            yield return $"'{field.Name}' has a minimum above its maximum";
        }
    }
}
