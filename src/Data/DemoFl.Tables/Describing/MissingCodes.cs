using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>Possible missing-value codes: sentinels such as -9 and 999, and 0 for a strictly positive quantity.</summary>
internal static partial class MissingCodes
{
    private static readonly double[] Codes =
    [
        -1,
        -7,
        -8,
        -9,
        -77,
        -88,
        -98,
        -99,
        -777,
        -888,
        -998,
        -999,
        -9999,
        -99999,
        -999999,
        -99.9,
        -999.9,
        -9999.9,
        -32768,
        77,
        88,
        99,
        777,
        888,
        997,
        998,
        999,
        7777,
        8888,
        9998,
        9999,
        99999,
        999999,
        9999999,
        99999999,
        99.9,
        999.9,
        9999.9,
    ];

    /// <summary>Words for a missing value, beyond the markers that every table accepts.</summary>
    private static readonly string[] Words =
    [
        "unknown",
        "not known",
        "unk",
        "missing",
        "not available",
        "not applicable",
        "n.a.",
        "not measured",
        "not done",
        "nd",
        "n.d.",
        "no data",
        "no answer",
        "undefined",
        "unbekannt",
        "keine angabe",
        "k.a.",
        "k. a.",
        "fehlt",
        "inconnu",
        "desconocido",
        "--",
        "---",
        "??",
        "#value!",
        "#ref!",
        "#div/0!",
        "\\n",
        "nil",
        "tbd",
        "#num!",
        "#name?",
        "#null!",
        "#nv",
        "nat",
        "–",
        "—",
        "#div0",
        "#value",
        "#ref",
        "#num",
        "#name",
        "#null",
        "infinity",
        "-infinity",
        "before year 1",
        "after year 9999",
    ];

    /// <summary>The common sentinels, without zero.</summary>
    public static IReadOnlyList<double> All => Codes;

    /// <summary>The numbers among the missing values of a field and its mapping.</summary>
    public static double[] DeclaredBy(SchemaField field, FieldMapping mapping)
    {
        return [.. field.Missing.Concat(mapping.Missing).Select(NumberOrNaN).Where(double.IsFinite)];

        static double NumberOrNaN(string code) =>
            double.TryParse(code, NumberStyles.Float, CultureInfo.InvariantCulture, out double number) ? number : double.NaN;
    }

    /// <summary>Whether a number is a common sentinel. Zero is handled separately.</summary>
    public static bool IsCode(double value) => Codes.Contains(value);

    /// <summary>Whether a number beyond a field's bounds is a sentinel by itself, whatever the other rows have.</summary>
    public static bool IsCodeBeyondBounds(double value, SchemaField field)
    {
        if (!(field.IsBelow(value) || field.IsAbove(value)) || !IsCode(value))
        {
            return false;
        }

        double largestBound = Math.Max(Math.Abs(field.Minimum ?? 0), Math.Abs(field.Maximum ?? 0));
        bool isFar = Math.Abs(value) >= 999 && Math.Abs(value) > 2 * largestBound;
        return isFar || (IsNines(value) && field.Minimum >= 0);
    }

    /// <summary>Whether a text is a word for a missing value.</summary>
    public static bool IsWord(string cell) => Words.Contains(cell.Trim().ToLowerInvariant());

    /// <summary>Whether a text is a program's own null or error value, such as #REF! or \N, and so never a category.</summary>
    public static bool IsError(string cell) => cell is ['#' or '\\', ..] && IsWord(cell);

    /// <summary>Whether a marker is a word for "nothing", which is a possible answer in most columns of words.</summary>
    public static bool IsNone(string marker) => marker.ToLowerInvariant() is "none" or "nil";

    /// <summary>Whether a missing-value marker resembles a field's categories.</summary>
    public static bool CouldBeCategory(string marker, SchemaField field) =>
        field.Type == FieldType.Category && CouldBeCategory(marker, field.Levels);

    /// <summary>Whether a missing-value marker resembles the categories: - beside +, NA beside EU, "not done" beside "done".</summary>
    public static bool CouldBeCategory(string marker, IReadOnlyList<string> categories)
    {
        if (marker.All(c => c is '-' or '–'))
        {
            return marker.Length > 0 && categories.Any(c => c.StartsWith('+') || c == "±");
        }

        if (IsNone(marker))
        {
            return categories.Any(category => NumberParser.Read(category) is null);
        }

        bool isAbbreviation = marker.Length is 2 or 3 && marker.All(char.IsLetter);
        if (isAbbreviation && marker != "NaN" && marker != "nan")
        {
            return categories.Any(category => IsSpeltAlike(marker, category) && !IsNoBesideYes(category, categories));
        }

        string key = NameKey.Of(marker);
        return categories.Select(NameKey.Of).Any(c => key == $"not {c}" || key == $"un{c}");
    }

    /// <summary>Whether a category is an abbreviation in the marker's letter case: one of its length, or a region's.</summary>
    private static bool IsSpeltAlike(string marker, string category)
    {
        if (category.Length < 2 || !category.All(char.IsLetter) || ClinicalCode().IsMatch(category))
        {
            return false;
        }

        bool isRegion = category is "APAC" or "EMEA" or "LATAM" or "EUR" or "ASIA";
        return (category.Length == marker.Length || isRegion) && HasSameCase(0) && HasSameCase(1);

        bool HasSameCase(int index) => char.IsUpper(category[index]) == char.IsUpper(marker[index]);
    }

    /// <summary>Stages, the blood group AB and pairs of bases, of which NA is none.</summary>
    [GeneratedRegex("^([IVX]+[A-C]?|AB|[ACGT]{2})$", RegexOptions.ExplicitCapture)]
    private static partial Regex ClinicalCode();

    /// <summary>NO beside YES is an answer, and not an abbreviation.</summary>
    private static bool IsNoBesideYes(string category, IReadOnlyList<string> categories) =>
        Synonyms.OfAnswer(category) == "no" && categories.Any(other => Synonyms.OfAnswer(other) == "yes");

    /// <summary>Values that may be sentinels: those far from the rest, and a code that is the only negative value.</summary>
    public static IEnumerable<double> Suspects(NumberSpread numbers)
    {
        var distant = Among(numbers).Where(code => code != 0);
        double[] negatives = [.. numbers.Values.TakeWhile(value => value < 0)];
        bool hasLoneCode = numbers.Distinct > 2 && negatives is [var only] && IsCode(only);
        return hasLoneCode ? distant.Union(negatives) : distant;
    }

    /// <summary>The sentinels in a column that lie far from its other values.</summary>
    public static double[] Among(NumberSpread numbers)
    {
        double[] suspects = [.. Ends(numbers.Values).Concat(Ends(numbers.Values.Reverse())).Distinct()];
        var genuine = numbers.Without(suspects);
        if (genuine.Distinct < 2)
        {
            // In a nearly constant column, zero is a real value.
            genuine = numbers.Without([.. suspects.Where(s => s != 0)]);
        }

        return genuine.Distinct == 0 ? [] : Array.FindAll(suspects, IsSentinel);

        bool IsSentinel(double value)
        {
            if (value == 0)
            {
                return genuine.ExcludesZero && !numbers.IsMostlyZero;
            }

            if (genuine.IsFar(value))
            {
                return true;
            }

            return IsNines(value) && genuine.Lowest >= 0 && genuine.IsBeyondMiddle(value);
        }
    }

    /// <summary>-9, -99 and so on, which are codes in an otherwise non-negative column.</summary>
    private static bool IsNines(double value) => value < 0 && Text(-value).All(d => d == '9');

    /// <summary>Formats a code as cell text.</summary>
    public static string Text(double code) => code.ToString(CultureInfo.InvariantCulture);

    private static IEnumerable<double> Ends(IEnumerable<double> values) => values.TakeWhile(v => v == 0 || IsCode(v));
}
