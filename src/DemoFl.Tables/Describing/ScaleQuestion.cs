using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>A draft's question whether a few integers are a quantity or category codes. A schema stores only its text.</summary>
internal static partial class ScaleQuestion
{
    private const string Unlisted = "A few integers: a quantity, or category codes? Codes need 'categories'.";

    public static string Of(IReadOnlyList<string> codes)
    {
        if (codes.Count < 2)
        {
            return Unlisted;
        }

        string list = string.Join(", ", codes.Select(code => $"\"{code}\""));
        return $"Integers from {codes[0]} to {codes[^1]}: a quantity, or category codes? Codes need \"categories\": [{list}].";
    }

    /// <summary>Removes the first owner's list of codes, which would lack those of a later owner.</summary>
    public static SchemaField WithoutCodes(SchemaField field) =>
        field.Question is { } question ? field with { Question = Listed().Replace(question, Unlisted) } : field;

    [GeneratedRegex("""Integers from \S+ to \S+: a quantity, or category codes\? Codes need "categories": \[[^\]]*\]\.""")]
    private static partial Regex Listed();
}
