using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>
/// A column name split into base name and unit: <c>Temperature(°C)</c>, <c>weight [kg]</c>, <c>age_years</c>, <c>height in cm</c>.
/// </summary>
/// <param name="Bare">The name alone.</param>
/// <param name="Unit">The unit as written, or null.</param>
internal sealed partial record UnitName(string Bare, string? Unit)
{
    /// <summary>Unit names that are also ordinary words. They count only after a word for their quantity.</summary>
    private static readonly string[] Doubtful =
    [
        "in",
        "min",
        "mi",
        "d",
        "day",
        "hour",
        "month",
        "year",
        "week",
        "share",
        "fraction",
        "ratio",
        "mo",
        "foot",
        "pound",
    ];

    private static readonly (string Measures, string[] Words)[] Measured =
    [
        ("temperature", ["temperature", "temp", "fever", "dewpoint"]),
        ("length", ["height", "length", "width", "waist", "distance", "depth", "size", "stature", "visibility", "hip"]),
        ("mass", ["weight", "mass", "load"]),
        ("time", ["age", "time", "duration", "tenure", "wait", "stay"]),
        ("share", ["humidity", "saturation", "hematocrit"]),
    ];

    public static UnitName Of(string name)
    {
        if (Bracketed().Match(name) is { Success: true, Groups: var parts })
        {
            string unit = parts["unit"].Value.Trim();
            if (Tables.Unit.Find(unit) is not null || unit.AsSpan().ContainsAny("/%°²³"))
            {
                return new UnitName(parts["name"].Value.Trim(), unit);
            }
        }

        string[] pieces = name.Split([' ', '_', '.', '-'], StringSplitOptions.RemoveEmptyEntries);
        for (int words = Math.Min(2, pieces.Length - 1); words > 0; words--)
        {
            string behind = string.Join('/', pieces[^words..]);
            if (Tables.Unit.Find(behind) is { } known && IsMeant(behind.ToLowerInvariant(), known, pieces[..^words]))
            {
                int end = name.LastIndexOf(pieces[^words], StringComparison.Ordinal);
                string bare = name[..end].TrimEnd(' ', '_', '.', '-');
                return new UnitName(bare.EndsWith(" in", StringComparison.OrdinalIgnoreCase) ? bare[..^3].TrimEnd() : bare, behind);
            }
        }

        return new UnitName(name, null);
    }

    private static bool IsMeant(string unit, Unit known, string[] before)
    {
        if (unit.Length > 1 && !Doubtful.Contains(unit))
        {
            return true;
        }

        var quantityWords = Measured.Where(m => m.Measures == known.Measures).SelectMany(m => m.Words);
        return quantityWords.Intersect(before.SelectMany(NameWords.Of)).Any();
    }

    [GeneratedRegex(@"^(?<name>.*\S)\s*[(\[（［](?<unit>[^()\[\]（）［］]{1,16})[)\]）］]\s*$", RegexOptions.ExplicitCapture)]
    private static partial Regex Bracketed();
}
