namespace DemoFl.Tables;

/// <summary>
/// Records how the described file writes a column, so that other Table Schema tools can read it. None of this binds other owners' files.
/// </summary>
internal static class NotationDraft
{
    public static SchemaField AddTo(SchemaField field, ColumnTally column)
    {
        TalliedCell[] cells = [.. column.Cells.Where(c => !field.Missing.Contains(c.Text))];
        var markers = column.Markers.Keys.Where(marker => !MissingCodes.CouldBeCategory(marker, field));
        return field with
        {
            Markers = field.Type == FieldType.Text ? [] : [.. markers.Order(StringComparer.Ordinal)],
            Source = field.Type switch
            {
                FieldType.YesNo => new() { FalseValues = Spellings(0), TrueValues = Spellings(1) },
                FieldType.Date => OfDates(cells),
                FieldType.Number when column.IsTimeOfDay && field.Unit == QuantityText.Seconds => new() { Type = "time", Format = "any" },
                FieldType.Number => OfNumbers(Array.FindAll(cells, cell => cell.IsNumber), column.Mark),
                _ => field.Source,
            },
        };

        List<string> Spellings(int category)
        {
            var texts = cells.Select(cell => cell.Text);
            return [.. texts.Where(text => CategoryCells.Meant(field, text) == category)];
        }
    }

    private static FieldDocument OfDates(TalliedCell[] cells)
    {
        bool hasTimes = cells.Any(cell => cell.Text.Contains(':', StringComparison.Ordinal));
        return new FieldDocument { Type = hasTimes ? "datetime" : "date", Format = cells.All(IsIsoDate) ? null : "any" };

        static bool IsIsoDate(TalliedCell cell) => cell.Text is [_, _, _, _, '-', _, _, '-', _, _];
    }

    private static FieldDocument OfNumbers(TalliedCell[] cells, DecimalMark mark)
    {
        bool isComma = mark == DecimalMark.Comma;
        char[] used = [.. cells.SelectMany(c => c.Quantity?.Digits ?? c.Text.TrimStart('\'')).Distinct()];
        char group = Array.Find(used, c => c == (isComma ? '.' : ',') || c is '\'' or '\u2019' or ' ' or '\u00A0' or '\u202F');
        bool hasMarks = group != default || used.Contains(',');
        return new FieldDocument
        {
            DecimalChar = hasMarks && isComma ? "," : null,
            GroupChar = group == default ? null : $"{group}",
            DetectMarks = hasMarks ? true : null,
            BareNumber = cells.Any(c => c.Quantity is not null) ? false : null,
        };
    }
}
