using System.Globalization;

namespace DemoFl.Tables;

/// <summary>The kinds of schema violation.</summary>
internal enum MisfitKind
{
    /// <summary>The file has no such column.</summary>
    NoColumn,

    /// <summary>The value is missing and is not imputed.</summary>
    NoValue,

    /// <summary>Not a number.</summary>
    NoNumber,

    /// <summary>Not an integer.</summary>
    Fraction,

    /// <summary>Below the field's minimum.</summary>
    TooSmall,

    /// <summary>Above the field's maximum.</summary>
    TooLarge,

    /// <summary>An unknown category.</summary>
    NoLevel,

    /// <summary>Not a date with a four-digit year.</summary>
    NoDate,

    /// <summary>The order of day and month is ambiguous.</summary>
    DayOrMonth,

    /// <summary>An undeclared missing-value marker that could be a category, as "None" beside "Mild" and "Severe".</summary>
    CategoryOrMissing,
}

/// <summary>A schema violation and its frequency.</summary>
/// <param name="Kind">The kind of violation.</param>
/// <param name="Field">The schema's field.</param>
/// <param name="Cell">The offending text; empty for a missing column.</param>
/// <param name="Line">Line of the first occurrence; 0 for a missing column.</param>
/// <param name="Count">Number of affected rows.</param>
internal sealed record Misfit(MisfitKind Kind, SchemaField Field, string Cell, int Line, long Count)
{
    private const int CategoriesShown = 8;
    private const int LettersShown = 60;

    /// <summary>Describes the violation as a clause.</summary>
    public override string ToString()
    {
        if (Kind == MisfitKind.NoColumn)
        {
            return $"there is no column '{Shown(Field.Name)}'";
        }

        if (Kind == MisfitKind.NoValue)
        {
            return string.Create(
                CultureInfo.InvariantCulture,
                $"'{Shown(Field.Name)}' has no value in {(Count == 1 ? "line" : $"{Count} rows, first in line")} {Line}"
            );
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"'{Shown(Field.Name)}' has '{Shown(Cell)}' in {(Count == 1 ? "line" : $"{Count} rows, first in line")} {Line}, {Expected}"
        );
    }

    /// <summary>Describes all violations of this kind in the column, of which this is the first.</summary>
    internal string PredictionWarning =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"'{Shown(Field.Name)}' does not fit the schema in {Count} {(Count == 1 ? "row" : "rows")}: line {Line} has '{Shown(Cell)}', "
        )
        + $"{Expected}. "
        + Treatment();

    private string Expected =>
        Kind switch
        {
            MisfitKind.NoNumber => "which is not a number",
            MisfitKind.Fraction => "which is not an integer",
            MisfitKind.TooSmall when Field.ExcludesMinimum => ColumnFindings.Beyond(Field, Kind),
            MisfitKind.TooLarge when Field.ExcludesMaximum => ColumnFindings.Beyond(Field, Kind),
            MisfitKind.TooSmall => string.Create(CultureInfo.InvariantCulture, $"below its minimum of {Field.Minimum}"),
            MisfitKind.TooLarge => string.Create(CultureInfo.InvariantCulture, $"above its maximum of {Field.Maximum}"),
            MisfitKind.NoLevel =>
                $"but its categories are {string.Join(", ", Field.Levels.Take(CategoriesShown).Select(Shown))}{(Field.Levels.Length > CategoriesShown ? ", ..." : "")}",
            MisfitKind.CategoryOrMissing => "which the schema lists neither in its \"categories\" nor in its \"missingValues\"",
            MisfitKind.NoDate when Field.Notation.Format is { } format => $"which is not a date in the format {Shown(format)}",
            MisfitKind.NoDate => "which is not a date such as 2026-12-31 or 31.12.2026",
            _ => "and nothing shows whether the day or the month comes first",
        };

    /// <summary>Truncates untrusted text and replaces control characters, against line breaks and terminal escapes.</summary>
    internal static string Shown(string text) =>
        string.Concat(text.Take(LettersShown).Select(letter => char.IsControl(letter) ? '\uFFFD' : letter))
        + (text.Length > LettersShown ? "..." : "");

    private string Treatment()
    {
        if (Kind is MisfitKind.TooSmall or MisfitKind.TooLarge or MisfitKind.Fraction)
        {
            return "Such numbers are used as they are; blank those that stand for a missing value.";
        }

        if (Kind == MisfitKind.NoLevel && !double.IsNaN(Field.RareValue))
        {
            return $"Such cells count as '{Shown(Field.RareAs!)}'.";
        }

        return "Such cells count as missing.";
    }
}
