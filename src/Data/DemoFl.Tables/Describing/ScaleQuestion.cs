using System.Globalization;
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

    /// <summary>Removes the first owner's list of codes if it lacks some of a later owner's numbers.</summary>
    public static SchemaField Revised(SchemaField field, NumberSpread numbers)
    {
        if (field.Question is not { } question || Listed().Match(question) is not { Success: true } listed)
        {
            return field;
        }

        double first = double.Parse(listed.Groups["first"].Value, CultureInfo.InvariantCulture);
        double last = double.Parse(listed.Groups["last"].Value, CultureInfo.InvariantCulture);
        bool hasAll = numbers.Values.All(value => value >= first && value <= last);
        return hasAll ? field : field with { Question = Listed().Replace(question, Unlisted) };
    }

    [GeneratedRegex("""Integers from (?<first>-?[0-9]+) to (?<last>-?[0-9]+): a quantity, or category codes\? [^\]]*\]\.""")]
    private static partial Regex Listed();
}
