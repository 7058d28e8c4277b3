namespace DemoFl.Tables;

/// <summary>Detects a row of units between the header and the data.</summary>
internal static class UnitsRow
{
    private const int RowsCompared = 20;

    /// <summary>Each column's unit, or null for a column without one. Null if the first row is data.</summary>
    /// <param name="table">A table of which no row has been read.</param>
    public static string?[]? Of(TableReader table)
    {
        string?[] units = new string?[table.Columns.Count];
        int words = 0;
        for (int i = 0; i < units.Length; i++)
        {
            string cell = table.Preview(i).FirstOrDefault(""),
                bare = cell.Trim('(', ')', '[', ']');
            if (IsNumber(cell) || DateText.Read(cell) is not null)
            {
                return null;
            }

            var compared = table.Preview(i).Skip(1).Take(RowsCompared);
            string[] below = [.. compared.Where(c => !MissingValue.Is(c))];
            bool isMissing = MissingValue.Is(bare) || MissingCodes.IsWord(bare);
            if (!isMissing && AreMostlyNumbers(below) && !below.Contains(cell))
            {
                words++;
                bare = bare.StartsWith("in ", StringComparison.OrdinalIgnoreCase) ? bare[3..] : bare;
                units[i] = cell[0] is '(' or '[' || IsUnit(bare) ? bare : null;
            }
        }

        // Brackets around a single unknown word, such as (pending), do not make it a unit.
        string[] found = [.. units.OfType<string>()];
        bool hasUnit = found.Any(u => IsUnit(u) || u.Contains('/', StringComparison.Ordinal));
        bool areUnits = hasUnit || found.Distinct().Count() > 1;
        return areUnits && 3 * found.Length >= words ? units : null;
    }

    private static bool IsUnit(string text) => Unit.Find(text) is not null || QuantityText.IsSymbol(text);

    private static bool AreMostlyNumbers(string[] cells) => 2 * cells.Count(IsNumber) > cells.Length;

    private static bool IsNumber(string cell) => NumberParser.Read(cell) is not null || QuantityText.Read(cell) is not null;
}
