using System.Globalization;

namespace DemoFl.Tables;

/// <summary>
/// Refuses the cells of which a model would take another value than the table means: unknown categories, text that is no number or date,
/// and codes such as -999. Any other number beyond a bound is used as it is, since new rows may exceed the bounds of the old ones.
/// </summary>
internal static class UnusableCells
{
    private const string HowToMap = "append ,mapping=FILE to the table's path";

    private const int Shown = 3;

    private const double LargerUnitRatio = 10;

    /// <summary>A drafted minimum already lies well below the old rows.</summary>
    private const double SmallerUnitRatio = 3;

    /// <summary>A category that was rare at each site has more rows in a larger table, but hardly a larger share than this.</summary>
    private const double LargestRareShare = 0.05;

    /// <summary>Passes on the predictions of a table's rows, up to the first unusable input.</summary>
    /// <exception cref="InvalidDataException">An input is unusable.</exception>
    public static IEnumerable<T> Guard<T>(SchemaRows rows, IEnumerable<T> predictions)
    {
        int seen = 0;
        foreach (var prediction in predictions)
        {
            // Only the whole table shows whether a value is rare.
            int found = rows.Misfits.WithRare.Count();
            if (found > seen && rows.Misfits.WithRare.Skip(seen).Any(misfit => IsOfInput(misfit) && misfit.Field.RareAs is null))
            {
                // The message counts all rows with such a cell.
                while (rows.Read()) { }

                break;
            }

            seen = found;
            yield return prediction;
        }

        RequireNoneInInputs(rows);

        bool IsOfInput(Misfit misfit) => misfit.Field.Name != TargetOf(rows) && IsUnusable(misfit);
    }

    /// <summary>Refuses such cells among the rows so far, except in the target's column, which a prediction does not use.</summary>
    /// <exception cref="InvalidDataException">There are some.</exception>
    public static void RequireNoneInInputs(SchemaRows rows) => RequireNone(rows, TargetOf(rows));

    /// <summary>Refuses such cells among the rows so far.</summary>
    /// <param name="rows">The table.</param>
    /// <param name="unused">A column that may have some.</param>
    /// <exception cref="InvalidDataException">There are some.</exception>
    public static void RequireNone(SchemaRows rows, string? unused = null)
    {
        Misfit[] used = [.. rows.Misfits.All.Where(misfit => misfit.Field.Name != unused)];
        var beyondBounds = used.Where(misfit => misfit.Kind is MisfitKind.TooLarge or MisfitKind.TooSmall && !IsUnusable(misfit));
        var byColumn = beyondBounds.GroupBy(misfit => misfit.Field.Name);
        if (byColumn.FirstOrDefault(misfits => HaveOtherUnit([.. misfits], rows.Misfits)) is { } column)
        {
            string factor = rows.CanBeMapped ? $", or give it a \"factor\" in a mapping and {HowToMap}" : "";
            throw new InvalidDataException(
                $"{rows.Table.Path} seems to have a column in another unit than the model: {column.First()}, like most rows. "
                    + $"Convert it{factor}."
            );
        }

        var unusable = used.Where(IsUnusable);
        var columns = unusable.GroupBy(misfit => misfit.Field.Name).Where(misfits => !AreRare([.. misfits], rows.Misfits));
        Misfit[] examples = [.. columns.Select(misfits => misfits.First())];
        if (examples is [])
        {
            return;
        }

        string codes = rows.CanBeMapped ? $" Or list them under \"codes\" or \"missing\" in a mapping, and {HowToMap}." : "";
        throw new InvalidDataException(
            $"{rows.Table.Path} has cells that the model cannot use: {string.Join("; ", examples.Take(Shown))}. Correct them, or blank "
                + $"those that stand for a missing value.{codes}"
        );
    }

    private static string? TargetOf(SchemaRows rows) => rows.Schema.Target is { } target ? rows.Schema.Fields[target].Name : null;

    private static bool IsUnusable(Misfit misfit) =>
        misfit.Kind switch
        {
            MisfitKind.Fraction => false,
            MisfitKind.TooSmall or MisfitKind.TooLarge => IsMissingCode(misfit.Cell, misfit.Field),
            _ => true,
        };

    /// <summary>A common code that has an impossible sign, or more than twice the size of either bound.</summary>
    private static bool IsMissingCode(string cell, SchemaField field)
    {
        if (NumberIn(cell) is not { } value || !(value == 9 || MissingCodes.IsCode(value)))
        {
            return false;
        }

        return (value < 0 && field.Minimum >= 0) || Math.Abs(value) > 2 * LargestBoundOf(field);
    }

    /// <summary>Whether most rows lie so far beyond a column's bounds that they must have another unit.</summary>
    private static bool HaveOtherUnit(Misfit[] misfits, MisfitList all)
    {
        long rows = misfits.Where(IsFarFromBounds).Sum(misfit => misfit.Count);
        return rows >= FieldDraft.LeastRows && 2 * rows > all.CountRows() - all.Others;
    }

    private static bool IsFarFromBounds(Misfit misfit)
    {
        double? value = NumberIn(misfit.Cell);
        if (misfit.Kind == MisfitKind.TooLarge)
        {
            return value > LargerUnitRatio * LargestBoundOf(misfit.Field);
        }

        return value > 0 && SmallerUnitRatio * value < misfit.Field.Minimum;
    }

    private static double LargestBoundOf(SchemaField field) => Math.Max(Math.Abs(field.Minimum ?? 0), Math.Abs(field.Maximum ?? 0));

    /// <summary>No code has a mark for thousands, so a comma is a decimal one.</summary>
    private static double? NumberIn(string cell) =>
        double.TryParse(cell.Replace(',', '.'), NumberStyles.Float, CultureInfo.InvariantCulture, out double value) ? value : null;

    /// <summary>Whether <c>rareAs</c> covers a column's unknown categories. They may fill a table of a few rows.</summary>
    private static bool AreRare(Misfit[] misfits, MisfitList all)
    {
        if (!Array.TrueForAll(misfits, misfit => misfit is { Kind: MisfitKind.NoLevel, Field.RareAs: not null }))
        {
            return false;
        }

        string column = misfits[0].Field.Name;
        long unknown = all.Others + all.WithRare.Where(misfit => misfit.Field.Name == column).Sum(misfit => misfit.Count);
        return IsWithin(misfits.Max(misfit => misfit.Count), LargestRareShare) && IsWithin(unknown, MisfitList.RareCategories);

        bool IsWithin(long count, double share) => count < FieldDraft.LeastRows || count <= share * all.CountRows();
    }
}
