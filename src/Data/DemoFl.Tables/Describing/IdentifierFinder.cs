namespace DemoFl.Tables;

/// <summary>Detects the primary key, such as a patient number.</summary>
internal static class IdentifierFinder
{
    /// <summary>With fewer rows, any column may be unique by chance.</summary>
    private const int FewRows = 10;

    private static readonly string[] Names =
    [
        "id",
        "ids",
        "identifier",
        "uuid",
        "guid",
        "key",
        "patient",
        "customer",
        "person",
        "subject",
        "pupil",
        "student",
        "member",
        "client",
        "record",
        "case",
        "participant",
        "nr",
        "no",
        "number",
        "code",
        "index",
        "name",
    ];

    /// <summary>Whether a column identifies persons, some of whom have several rows.</summary>
    public static bool IsRepeated(ColumnTally column) =>
        column.IdentifiesPersons || (IsNamedForPersons(column) && column.Cells.Any(c => c.Count > 1));

    /// <summary>Whether a column could identify persons, whichever other column is the key.</summary>
    public static bool IsLikeOne(ColumnTally column, bool isFirst)
    {
        if (IsNamedForPersons(column))
        {
            return true;
        }

        if (Find([column], target: null) is null)
        {
            return false;
        }

        return isFirst || column.Kinds.Numbers == 0 || IsNamedLikeKey(column);
    }

    /// <summary>
    /// A column of unique values that is named like an identifier, or is first and holds text or row numbers; null if none.
    /// </summary>
    public static ColumnTally? Find(IReadOnlyList<ColumnTally> columns, string? target)
    {
        ColumnTally[] unique = [.. columns.Where(column => column.Name != target && HasKeyValues(column))];
        if (Array.Find(unique, IsNamedLikeKey) is { } named)
        {
            return named;
        }

        return Array.Find(unique, column => column == columns[0] && column.Present >= FewRows && NumbersOrNames(column));
    }

    /// <summary>Whether the values are unique, and are not fractions, dates or all quantities.</summary>
    private static bool HasKeyValues(ColumnTally column)
    {
        if (!column.IsAllDifferent)
        {
            return false;
        }

        return column.Kinds is { Fractions: 0, Dates: 0 } && column.Cells.Any(cell => cell.Quantity is null);
    }

    private static bool IsNamedLikeKey(ColumnTally column) => Names.Contains(NameWords.Of(column.Name).LastOrDefault(""));

    private static bool IsNamedForPersons(ColumnTally column) =>
        PersonNames.IsLikely(column.Name)
        && column.Cells.Count > FewRows
        && column.Kinds.Fractions == 0
        && column.Cells.Any(c => c.Text.Any(char.IsDigit));

    private static bool NumbersOrNames(ColumnTally column) =>
        column.Kinds.Numbers == 0 || (column.Numbers() is var numbers && numbers.Highest - numbers.Lowest < 2 * column.Present);
}
