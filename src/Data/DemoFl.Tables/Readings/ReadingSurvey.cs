namespace DemoFl.Tables;

/// <summary>Finds the ways in which a schema's reading of one column could single out rows, in bounded memory.</summary>
internal sealed class ReadingSurvey
{
    private const int ValuesShown = 10;

    private readonly SchemaRows _rows;
    private readonly int _field;
    private readonly ColumnTally _tally;

    /// <summary>The parsed value of each distinct cell that is a category or is missing.</summary>
    private readonly Dictionary<string, double> _cells = new(StringComparer.Ordinal);

    private double _lowest = double.PositiveInfinity,
        _highest = double.NegativeInfinity;

    private ReadingSurvey(SchemaRows rows, int field)
    {
        _rows = rows;
        _field = field;
        _tally = new ColumnTally(rows.ColumnOf(field));
    }

    private SchemaField Field => _rows.Schema.Fields[_field];

    /// <summary>Reads all rows, and returns sentences for the owner by field. An ordinary reading has none.</summary>
    /// <param name="rows">The file, opened for these fields.</param>
    /// <param name="fields">Fields that the file has.</param>
    /// <param name="cancellation">Aborts reading.</param>
    public static ILookup<int, string> Concerns(SchemaRows rows, IEnumerable<int> fields, CancellationToken cancellation)
    {
        ReadingSurvey[] surveys = [.. fields.Select(field => new ReadingSurvey(rows, field))];
        rows.Warns = false;
        while (rows.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            Array.ForEach(surveys, survey => survey.Add());
        }

        var concerns = from survey in surveys from text in survey.Concerns() select (Field: survey._field, Text: text);
        return concerns.ToLookup(concern => concern.Field, concern => concern.Text);
    }

    private static double? NumberIn(string cell) =>
        NumberParser.Read(cell) is { } text
        && double.TryParse(text.WithPoint ?? text.WithComma, System.Globalization.CultureInfo.InvariantCulture, out double number)
            ? number
            : null;

    /// <summary>Equal for spellings of one value, such as 1 and 1.0, or Y and yes.</summary>
    private static string ValueOf(string cell) => NumberIn(cell) is { } n ? MissingCodes.Text(n) : NameKey.Of(Synonyms.OfAnswer(cell));

    private static string Some(string[] cells) =>
        FieldDraft.Quoted(cells.Order(StringComparer.Ordinal).Take(ValuesShown))
        + (cells.Length > ValuesShown ? $" and {cells.Length - ValuesShown} more" : "");

    private void Add()
    {
        var table = _rows.Table;
        int column = _rows.PositionOf(_field);
        double value = _rows[_field];
        _tally.Add(table, column, double.NaN);
        if ((Field.HasLevels || double.IsNaN(value)) && _cells.Count < ColumnTally.MostCells)
        {
            _cells.TryAdd(table.TextOf(column), value);
        }

        if (!double.IsNaN(value) && table.PeekNumber(column) is var number and not double.NaN)
        {
            _lowest = Math.Min(_lowest, number);
            _highest = Math.Max(_highest, number);
        }
    }

    private IEnumerable<string> Concerns()
    {
        if (IdentifierFinder.IsLikeOne(_tally, isFirst: _rows.PositionOf(_field) == 0 && Field.Type != FieldType.Number))
        {
            yield return "The column looks like an identifier.";
        }

        // The owner's mapping is the owner's own decision, and a violation is refused anyway.
        var mapping = _rows.MappingOf(_field);
        var violations = _rows.Misfits.All.Where(misfit => misfit.Field.Name == Field.Name).Select(misfit => misfit.Cell);
        string[] settled = [.. mapping.Codes.Keys, .. mapping.Missing, .. violations];
        var classes = _cells.Keys.Except(settled).ToLookup(cell => _cells[cell]);
        foreach (var category in classes.Where(cells => !double.IsNaN(cells.Key)))
        {
            if (category.DistinctBy(SpellingOf).ToArray() is { Length: > 1 } cells)
            {
                yield return $"It puts {cells.Length} of your values into the class '{Field.Levels[(int)category.Key]}': {Some(cells)}.";
            }
        }

        if (classes[double.NaN].Where(IsOrdinary).ToArray() is { Length: > 0 } dropped)
        {
            yield return $"It reads ordinary values as missing: {Some(dropped)}.";
        }
    }

    private string SpellingOf(string cell) =>
        (Field.Type, ValueOf(cell)) switch
        {
            (FieldType.YesNo, "0") => "no",
            (FieldType.YesNo, "1") => "yes",
            var (_, value) => value,
        };

    /// <summary>Whether a cell is neither a usual marker, nor a usual code outside the range of the other values.</summary>
    private bool IsOrdinary(string cell)
    {
        if (MissingValue.Is(cell) || MissingCodes.IsWord(cell))
        {
            return false;
        }

        if (Field.Type == FieldType.Date)
        {
            return DateText.Read(cell) is { } date ? !DateCodes.IsCandidate(date) : cell.Any(char.IsAsciiDigit);
        }

        if (NumberIn(cell) is not { } number)
        {
            return Field.HasLevels || QuantityText.Read(cell) is not null;
        }

        bool isUsualCode = number is 0 or 9 || MissingCodes.IsCode(number);
        bool isAmongValues = number >= _lowest && number <= _highest;
        return !isUsualCode || isAmongValues;
    }
}
