namespace DemoFl.Tables;

/// <summary>Days since 1970, with the time as a fraction.</summary>
internal sealed class DateCells(SchemaField field, FieldMapping mapping, MisfitList misfits, Func<bool?> monthFirst)
    : FieldCells(field, mapping, misfits)
{
    private readonly Lazy<bool?> _monthFirst = new(() => mapping.MonthFirst ?? monthFirst());
    private readonly DateFormat? _format = FormatOf(field, mapping) is { } format ? new DateFormat(format) : null;
    private readonly bool _isDottedMonthFirst = FormatOf(field, mapping)?.StartsWith("%m.", StringComparison.Ordinal) == true;

    /// <summary>The days that are declared missing, which each owner may write in another notation, or with a time.</summary>
    private readonly double[] _missingDays = [.. field.Missing.Concat(mapping.Missing).Select(DayOfPlaceholder).OfType<double>()];

    /// <summary>The date pattern, or null to detect it. The owner's mapping overrides the schema.</summary>
    public static string? FormatOf(SchemaField field, FieldMapping mapping) =>
        mapping.Format ?? (mapping.MonthFirst is null ? field.Notation.Format : null);

    /// <summary>Scans a file's column for a date that decides the order of day and month; null if none does.</summary>
    public static bool? ScanForMonthFirst(string path, TableOptions options, int column)
    {
        using var table = TableReader.Open(path, options);
        while (table.Read())
        {
            var date = DateText.Read(table.TextOf(column));
            if (date is { IsDayFirst: false, MonthFirst: { } known })
            {
                return known;
            }
        }

        return null;
    }

    protected override double ReadValue(TableReader table, int column)
    {
        string text = table.TextOf(column);
        if (SaysMissing(text))
        {
            return double.NaN;
        }

        // Beside a format, only unambiguous notations are read, such as the ISO dates of typed files.
        if (
            (_format?.Read(text) ?? _format?.Read(Digits.ToAscii(text)) ?? Detect(text)) is not { } date
            || (_format is not null && !date.IsDayFirst)
        )
        {
            return Misfits(MisfitKind.NoDate, table, column);
        }

        if (date.MayBeEither && _monthFirst.Value is null)
        {
            return Misfits(MisfitKind.DayOrMonth, table, column);
        }

        if (date.Days(date.MayBeEither && _monthFirst.Value == true) is not { } days)
        {
            return Misfits(MisfitKind.NoDate, table, column);
        }

        return _missingDays.Contains(Math.Floor(days)) ? double.NaN : days;
    }

    /// <summary>The day of a usual placeholder such as 9999-12-31; null for other text.</summary>
    public static double? DayOfPlaceholder(string text)
    {
        if (DateText.Read(text) is not { MayBeEither: false } date || !DateCodes.IsCandidate(date))
        {
            return null;
        }

        return date.Days(date.MonthFirst == true) is { } days ? Math.Floor(days) : null;
    }

    /// <summary>Detection reads 03.05.2021 day first, which would contradict a format such as %m.%d.%Y, or month-first.</summary>
    private DateText? Detect(string text) =>
        DateText.Read(text) switch
        {
            { IsDotted: true } when _isDottedMonthFirst => null,
            { IsDotted: true } date when Mapping.MonthFirst == true => date with { IsDayFirst = false },
            var date => date,
        };
}
