using System.Globalization;

namespace DemoFl.Tables;

/// <summary>
/// Refuses the cells of which a model would take another value than the table means: unknown categories, text that is no number or date,
/// and codes such as -999. Any other number beyond a bound is used as it is, since new rows may exceed the bounds of the old ones.
/// </summary>
internal static class UnusableCells
{
    private const int Shown = 3;

    /// <summary>Refuses such cells among the rows so far, except in the target's column, which a prediction does not use.</summary>
    /// <exception cref="InvalidDataException">There are some.</exception>
    public static void RequireNoneInInputs(SchemaRows rows) =>
        RequireNone(rows, rows.Schema.Target is { } target ? rows.Schema.Fields[target].Name : null);

    /// <summary>Refuses such cells among the rows so far.</summary>
    /// <param name="rows">The table.</param>
    /// <param name="unused">A column that may have some.</param>
    /// <exception cref="InvalidDataException">There are some.</exception>
    public static void RequireNone(SchemaRows rows, string? unused = null)
    {
        var columns = rows.Misfits.All.Where(misfit => misfit.Field.Name != unused && IsUnusable(misfit)).GroupBy(misfit => misfit.Field.Name);
        Misfit[] examples = [.. columns.Where(misfits => !AreFewAndRare([.. misfits])).Select(misfits => misfits.First())];
        if (examples is [])
        {
            return;
        }

        throw new InvalidDataException(
            $"{rows.Table.Path} has cells that the model cannot use: {string.Join("; ", examples.Take(Shown))}. Correct them, or blank "
                + "those that stand for a missing value. Or list them under \"codes\" or \"missing\" in a mapping, and append "
                + ",mapping=FILE to the table's path."
        );
    }

    private static bool IsUnusable(Misfit misfit) =>
        misfit.Kind switch
        {
            MisfitKind.Fraction => false,
            MisfitKind.TooSmall or MisfitKind.TooLarge => IsMissingCode(misfit.Cell, misfit.Field),
            _ => true,
        };

    /// <summary>A number of nines that has an impossible sign, or more than twice the size of either bound.</summary>
    private static bool IsMissingCode(string cell, SchemaField field)
    {
        if (!double.TryParse(cell, NumberStyles.Float, CultureInfo.InvariantCulture, out double value))
        {
            return false;
        }

        bool hasOnlyNines = Math.Abs(value).ToString(CultureInfo.InvariantCulture).All(digit => digit == '9');
        double largestBound = Math.Max(Math.Abs(field.Minimum ?? 0), Math.Abs(field.Maximum ?? 0));
        return hasOnlyNines && ((value < 0 && field.Minimum >= 0) || Math.Abs(value) > 2 * largestBound);
    }

    /// <summary>The values that <c>rareAs</c> accepts may fill a table of a few rows, as they do for one new patient.</summary>
    private static bool AreFewAndRare(Misfit[] misfits)
    {
        bool areCategories = Array.TrueForAll(misfits, misfit => misfit is { Kind: MisfitKind.NoLevel, Field.RareAs: not null });
        return areCategories && misfits.Sum(misfit => misfit.Count) < FieldDraft.LeastRows;
    }
}
