using System.Text.Json;

namespace DemoFl.Tables;

/// <summary>
/// Finds the statements in a schema file or mapping that are meant to change how cells are read, but would have no effect. Other unknown
/// properties may be another tool's annotations.
/// </summary>
internal static class LostDeclarations
{
    private const string MissingValues = "missingValues";

    private static readonly string[] OfField =
    [
        MissingValues,
        "missingRanges",
        "trueValues",
        "falseValues",
        "decimalChar",
        "groupChar",
        "rareAs",
        "exclude",
        "constraints",
    ];

    private static readonly string[] OfMapping = ["decimal", "encoding", "sheet", "keepTotals", "keepFirstRow"];
    private static readonly string[] OfMappedField = ["column", "factor", "offset", "codes", "missing", "censored", "format", "dates"];

    /// <summary>What a mapping, a schema, pandas and haven call a list of missing values.</summary>
    private static readonly string[] MissingLists = ["missing", "missingvalues", "navalues"];

    /// <summary>One clause for each.</summary>
    /// <param name="schema">A schema that was parsed from a file.</param>
    /// <param name="others">The file's unknown top-level properties.</param>
    public static IEnumerable<string> In(TableSchema schema, Dictionary<string, JsonElement> others)
    {
        foreach (string clause in Misspelt("it", others, [MissingValues]))
        {
            yield return clause;
        }

        foreach (var field in schema.Fields.Where(field => !field.IsExcluded))
        {
            foreach (string clause in Misspelt($"'{field.Name}'", field.Source.Others, OfField))
            {
                yield return clause;
            }

            // A default marker in the list for all fields may be one field's category.
            var missing = field.Source.MissingValues is null ? field.Missing : field.Missing.AddRange(field.Markers.Remove(""));
            foreach (string both in missing.Intersect(field.Levels))
            {
                yield return $"'{field.Name}' has '{both}' both as a category and in \"{MissingValues}\", so remove it from one of them";
            }
        }
    }

    /// <summary>One clause for each.</summary>
    public static IEnumerable<string> In(MappingDocument mapping)
    {
        var ofFields = (mapping.Fields ?? []).SelectMany(entry => Misspelt($"'{entry.Key}'", entry.Value?.Others, OfMappedField));
        return Misspelt("it", mapping.Others, OfMapping).Concat(ofFields);
    }

    private static IEnumerable<string> Misspelt(string subject, Dictionary<string, JsonElement>? others, string[] known)
    {
        foreach (var (name, value) in others ?? [])
        {
            if (Array.Find(known, property => IsMeant(property, name, value)) is { } meant)
            {
                yield return $"{subject} has the unknown property \"{name}\", which must be called \"{meant}\"";
            }
        }
    }

    private static bool IsMeant(string property, string name, JsonElement value)
    {
        string meant = NameWords.Joined(property);
        string written = NameWords.Joined(name);
        bool isOtherList = value.ValueKind == JsonValueKind.Array && MissingLists.Contains(meant) && MissingLists.Contains(written);
        return isOtherList || meant == written || Spelling.IsTypo(meant, written);
    }
}
