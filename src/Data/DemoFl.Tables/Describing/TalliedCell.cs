namespace DemoFl.Tables;

/// <summary>A distinct value of a column and its row count.</summary>
/// <param name="text">The cell's text.</param>
/// <param name="number">Its numeric value, or NaN.</param>
internal sealed class TalliedCell(string text, double number)
{
    private const double FirstDay = 19_000_101,
        LastDay = 21_001_231,
        Never = 99_991_231;

    /// <summary>The first persons with this value, up to the minimum; null if each row is a different person.</summary>
    private List<string>? _persons;

    public string Text { get; } = text;

    public double Number { get; } = number;

    public bool IsNumber => !double.IsNaN(Number);

    /// <summary>The parts of a number that has more than digits; otherwise null.</summary>
    public QuantityText? Quantity { get; init; }

    public bool IsDate { get; } = SaysDate(text, number);

    public int Count { get; private set; }

    /// <summary>Target statistics of the rows with this value.</summary>
    public TargetMeans Target { get; private set; }

    /// <summary>The persons who have one of these values. From <see cref="FieldDraft.LeastRows"/> on, it is a lower bound.</summary>
    public static long CountPersons(params IEnumerable<TalliedCell> cells) =>
        cells.Where(cell => cell._persons is null).Sum(cell => (long)cell.Count)
        + cells.SelectMany(cell => cell._persons ?? []).Distinct().Count();

    /// <summary>Whether enough persons have one of these values for a schema to name it.</summary>
    public static bool AreFrequent(params IEnumerable<TalliedCell> cells) => CountPersons(cells) >= FieldDraft.LeastRows;

    /// <summary>Counts one row. Its person is null if each row is a different person.</summary>
    public void Add(double target, string? person)
    {
        Count++;
        Target = Target.Add(target);
        if (person is null)
        {
            return;
        }

        _persons ??= [];
        if (_persons.Count < FieldDraft.LeastRows && !_persons.Contains(person))
        {
            _persons.Add(person);
        }
    }

    /// <summary>Whether the cell is a valid date. A number qualifies only in the form 20261231.</summary>
    public static bool SaysDate(string text, double number)
    {
        bool mayBeDate = double.IsNaN(number) || number is (>= FirstDay and <= LastDay) or Never;
        if (!mayBeDate)
        {
            return false;
        }

        if (DateText.Read(text) is not { } date)
        {
            return DateText.HasShortYear(text);
        }

        if (DateCodes.IsCandidate(date))
        {
            return true;
        }

        return date.Days(monthFirst: false) is not null || date.Days(monthFirst: true) is not null;
    }
}

/// <summary>Cell counts by type.</summary>
internal readonly record struct TalliedKinds(long Numbers, long Fractions, long Dates, long Words)
{
    public TalliedKinds Add(double number, bool isDate, long count)
    {
        bool isNumber = !double.IsNaN(number);
        bool isFraction = isNumber && number != Math.Floor(number);
        bool isWord = !isNumber && !isDate;
        return new TalliedKinds
        {
            Numbers = Numbers + (isNumber ? count : 0),
            Fractions = Fractions + (isFraction ? count : 0),
            Dates = Dates + (isDate ? count : 0),
            Words = Words + (isWord ? count : 0),
        };
    }
}
