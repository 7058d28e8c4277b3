namespace DemoFl.Tables;

/// <summary>Infers the field of a column of dates.</summary>
internal static class DateDraft
{
    private static readonly string[] Births = ["birth", "birthday", "birthdate", "dob", "born"];

    public static SchemaField Of(ColumnTally column)
    {
        var codes = new DateCodes();
        var order = new DateOrder();
        foreach (var cell in column.Cells)
        {
            codes.Add(cell.Text);
            order.Add(cell.Text);
        }

        bool hasShortYears = column.Cells.Any(c => DateText.HasShortYear(c.Text));
        if (hasShortYears || order.IsAmbiguous)
        {
            return new SchemaField(column.Name, FieldType.Text)
            {
                Question =
                    (hasShortYears ? "Years have two digits" : "No date shows whether the day or the month comes first")
                    + ", so the column is not used. Set its \"type\" to \"date\", and give its \"format\", such as "
                    + (hasShortYears ? "\"%d/%m/%y\"." : "\"%d/%m/%Y\"."),
            };
        }

        bool hasHours = column.Cells.Any(HasTime);
        DatePart[] ofEvents = hasHours ? [DatePart.Weekday, DatePart.Hour] : [DatePart.Weekday];
        var field = new SchemaField(column.Name, FieldType.Date)
        {
            Parts = NameWords.Of(column.Name).Intersect(Births).Any() ? [DatePart.Day] : [.. ofEvents],
        };
        var placeholders = codes.Found.Where(code => !DateCodes.IsUnreadable(code));
        field = DoubtfulValues.WithDates(field, placeholders);
        var unreadable = column.Cells.Where(cell => !cell.IsDate || DateCodes.IsUnreadable(cell.Text));
        field = DoubtfulValues.WithText(field, unreadable.Select(cell => (cell.Text, TalliedCell.CountPersons(cell))));
        return column.Others.Words > 0 ? DoubtfulValues.WithRareText(field) : field;
    }

    /// <summary>Whether the cell has a time after midnight. That of a placeholder does not count.</summary>
    private static bool HasTime(TalliedCell cell) => DateText.Read(cell.Text) is { Time.Ticks: > 0 } date && !DateCodes.IsCandidate(date);
}
