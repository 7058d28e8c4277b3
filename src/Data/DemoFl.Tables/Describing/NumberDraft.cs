using System.Collections.Immutable;
using System.Globalization;

namespace DemoFl.Tables;

/// <summary>Infers the type of a numeric column: continuous, count, rating scale, category codes or boolean.</summary>
internal sealed class NumberDraft
{
    private const int MostCodes = 10;

    /// <summary>Excel's serial numbers of 1 January 1990 and 2040.</summary>
    private const double FirstSerial = 32_874,
        LastSerial = 51_136;

    private static readonly string[] CodeNames =
    [
        "code",
        "type",
        "kind",
        "class",
        "category",
        "group",
        "status",
        "zip",
        "zipcode",
        "postcode",
        "plz",
        "region",
        "ward",
    ];
    private static readonly string[] KeyNames = ["id", "ids", "identifier", "uuid", "guid"];

    private const string IfMeasure = "if it is a quantity, make its type 'number' and remove 'categories'.";

    private readonly ColumnTally _column;
    private readonly UnitName _name;
    private readonly NumberSpread _numbers;
    private readonly double[] _codes;
    private readonly TalliedCell[] _text;
    private readonly bool _hasDurations;
    private readonly string[] _symbols;
    private readonly bool _isTarget;

    public NumberDraft(ColumnTally column, bool isTarget)
    {
        _column = column;
        _name = UnitName.Of(column.Name);
        _isTarget = isTarget;
        _symbols = SymbolsIn(column);
        var all = column.Numbers();
        _name = _name with { Unit = _name.Unit ?? column.Unit };
        _hasDurations = column.HasTypedDurations || column.Cells.All(cell => !cell.IsNumber || IsClearDuration(cell));
        if (_hasDurations && DurationCell.SecondsIn(_name.Unit) is null)
        {
            bool areDays = all.Highest > 0 && all.Values.All(v => v % DurationCell.SecondsPerDay == 0);
            _name = _name with { Unit = areDays ? "days" : QuantityText.Seconds };
        }

        _name = _name with { Unit = _name.Unit ?? _symbols.FirstOrDefault() };
        _codes = _hasDurations || column.IsTimeOfDay ? [] : MissingCodes.Among(all);
        _numbers = InFieldUnit(all.Without(_codes));
        _text = [.. column.Cells.Where(cell => !cell.IsNumber && cell.Quantity is null)];
    }

    private bool HasSeveralUnits => _symbols.Any(s => !QuantityText.AreSame(s, _symbols[0]));

    public SchemaField Field()
    {
        if (HasSeveralUnits && !_isTarget)
        {
            return new SchemaField(_column.Name, FieldType.Text)
            {
                Question = "Its cells are in several units or currencies, so it is not used: convert them to one, and describe it again.",
            };
        }

        var field = Kind();
        field = field switch
        {
            { HasLevels: true } => WithOtherCategories(field),
            { IsNumeric: true } => WithOtherValues(field),
            _ => field,
        };
        return field with { Question = FieldDraft.Asked([.. Questions(), .. QuantityQuestions(), field.Question]) };
    }

    /// <summary>The units and currencies in the cells, the most frequent first.</summary>
    private static string[] SymbolsIn(ColumnTally column)
    {
        var withSymbol = column.Cells.Where(cell => cell.Quantity is { Symbol.Length: > 0 });
        var bySymbol = withSymbol.GroupBy(cell => cell.Quantity!.Symbol);
        var ranked = bySymbol.OrderByDescending(cells => cells.Sum(cell => cell.Count));
        return [.. ranked.Select(cells => cells.Key)];
    }

    private static bool IsClearDuration(TalliedCell cell) => cell.Quantity is { IsDuration: true } && !DurationCell.IsAmbiguous(cell.Text);

    /// <summary>Converts durations from seconds, and quantities from the unit that all cells have.</summary>
    private NumberSpread InFieldUnit(NumberSpread numbers)
    {
        if (_hasDurations)
        {
            return numbers.Converted(seconds => seconds / DurationCell.SecondsIn(_name.Unit)!.Value);
        }

        if (_symbols is not [var symbol] || _column.Cells.Any(cell => cell.Quantity is null))
        {
            return numbers;
        }

        var unit = Unit.Find(_name.Unit);
        var conversion = unit is null ? null : Unit.Find(symbol)?.To(unit, _column.Name);
        if (conversion is not var (factor, offset))
        {
            return numbers;
        }

        return numbers.Converted(value => (value * factor) + offset);
    }

    private SchemaField WithOtherValues(SchemaField field)
    {
        field = DoubtfulValues.WithCodes(field, _codes.Union(_hasDurations ? [] : MissingCodes.Suspects(_numbers)));
        field = DoubtfulValues.WithText(field, _text.Select(c => (c.Text, TalliedCell.CountPersons(c))));
        return _column.Others.Words + _column.Others.Dates > 0 ? DoubtfulValues.WithRareText(field) : field;
    }

    /// <summary>Possible missing-value codes and words become categories beside the numbers.</summary>
    private SchemaField WithOtherCategories(SchemaField field)
    {
        string[] errors = [.. _text.Select(c => c.Text).Where(MissingCodes.IsError)];
        var words = _text.Where(c => TalliedCell.AreFrequent(c) || MissingCodes.IsWord(c.Text)).Select(c => c.Text);
        var codes = _codes.Order().Select(MissingCodes.Text);
        string[] markers = [.. codes.Concat(words).Except([.. field.Levels, .. errors])];
        var suspects = MissingCodes.Suspects(_numbers).Select(MissingCodes.Text).Intersect(field.Levels);
        field = field with
        {
            Type = markers is [] ? field.Type : FieldType.Category,
            Levels = [.. field.Levels, .. markers],
            Missing = [.. errors],
        };
        field = DoubtfulValues.WithMarkers(field, markers.Concat(suspects));
        if (_column.Cells.Any(c => !errors.Contains(c.Text) && CategoryOf(c) < 0))
        {
            return DoubtfulValues.WithRareCategories(field);
        }

        return _isTarget ? CategoryDraft.AskingForEvent(field) : field;

        int CategoryOf(TalliedCell cell) =>
            field.Levels.IndexOf(double.IsNaN(cell.Number) ? cell.Text : MissingCodes.Text(cell.Number + 0.0));
    }

    private SchemaField Kind()
    {
        string[] words = NameWords.Of(_name.Bare);
        bool isInteger = HasOnlyIntegers();
        bool isZeroOrOne = isInteger && _numbers is { Lowest: 0 or 1, Highest: 0 or 1 };
        if (isZeroOrOne && (_numbers.Distinct == 2 || (_name.Unit is null && (_isTarget || _numbers.Highest == 1))))
        {
            return new SchemaField(_column.Name, FieldType.YesNo)
            {
                Levels = ["0", "1"],
                Question =
                    _numbers.Distinct == 2
                        ? null
                        : "It is the same in every row: 0 for no and 1 for yes, or a number? A number has the type 'number'.",
            };
        }

        if (isInteger && Cycle.Of(_name.Bare, _numbers) is { IsEmpty: false } cycle)
        {
            return new SchemaField(_column.Name, FieldType.Category) { Levels = cycle };
        }

        if (isInteger && words.Length > 0 && KeyNames.Contains(words[^1]) && _numbers.Distinct > MostCodes)
        {
            return new SchemaField(_column.Name, FieldType.Text);
        }

        bool isCalledCode = words.Intersect(CodeNames).Any();
        bool hasUnevenSteps = _numbers.Distinct <= MostCodes && !_numbers.IsScale && !_numbers.IsEven;
        bool isUneven = hasUnevenSteps && _numbers.Highest < MostCodes;
        ImmutableArray<string> levels = [.. FrequentNumbers().Select(MissingCodes.Text)];

        // Only a column's name justifies merging its rare numbers.
        var named = levels.ToHashSet();
        var listedCells = _column.Cells.Where(cell => named.Contains(MissingCodes.Text(cell.Number)));
        long listed = listedCells.Sum(cell => (long)cell.Count);
        bool areCodes = levels.Length == _numbers.Distinct ? isCalledCode || isUneven : isCalledCode && 2 * listed >= _column.Present;
        if (isInteger && _name.Unit is null && levels.Length is > 0 and <= CategoryDraft.MaxCategories && areCodes)
        {
            return new SchemaField(_column.Name, FieldType.Category)
            {
                Levels = levels,
                Question = $"Numbers that look like codes: {IfMeasure}",
            };
        }

        bool isScale =
            isInteger && _name.Unit is null && (isUneven || _numbers is { IsScale: true, Distinct: <= MostCodes, Lowest: 0 or 1 });
        if (
            isScale
            && !_isTarget
            && Shown() is { Length: > 2 } codes
            && _numbers.Values.All(v => codes.Contains(MissingCodes.Text(v)))
            && _column.HasCodes
        )
        {
            return new SchemaField(_column.Name, FieldType.Category)
            {
                Levels = codes,
                Question = $"Integers with a non-linear relation to the target, so they are treated as category codes: {IfMeasure}",
            };
        }

        var (minimum, maximum) = Bounds.Of(_numbers, _name);
        if (_column.IsTimeOfDay && _name.Unit == QuantityText.Seconds)
        {
            minimum = 0;
            maximum = Math.Min(Math.Ceiling(maximum ?? 1), DurationCell.SecondsPerDay - 1);
        }

        // Table Schema's integers have neither decimals (3.0) nor digit groups.
        isInteger &= _column.Cells.All(c => double.IsNaN(c.Number) || long.TryParse(c.Text, CultureInfo.InvariantCulture, out _));
        return new SchemaField(
            _column.Name,
            isInteger && _name.Unit is null && !(minimum > 0) && !words.Contains("age") ? FieldType.Integer : FieldType.Number
        )
        {
            Unit = _name.Unit,
            Minimum = minimum,
            Maximum = maximum,
            Question = QuestionFor(isScale),
        };
    }

    private bool HasOnlyIntegers()
    {
        if (_hasDurations || _column.Others.Fractions != 0)
        {
            return false;
        }

        bool arePlain = _column.Cells.All(cell => cell.Quantity is null);
        return arePlain && _numbers.Values.All(value => value == Math.Floor(value));
    }

    private IEnumerable<string> Questions()
    {
        if (_name.Unit is not null)
        {
            yield break;
        }

        bool areSerials = _numbers is { Lowest: >= FirstSerial, Highest: <= LastSerial };
        bool isCalledDate = NameWords.Of(_name.Bare) is ["date" or "dob", ..] or [.., "date" or "timestamp"];
        if (areSerials || isCalledDate)
        {
            yield return "Numbers that may be serial dates: export them as 2026-12-31 if they are.";
        }
    }

    private IEnumerable<string> QuantityQuestions()
    {
        if (HasSeveralUnits)
        {
            yield return "Its cells are in several units or currencies: convert them to one, and check its 'unit' and bounds.";
        }
        else if (_symbols is ["%"] && _column.Cells.Any(c => c is { Quantity: null, Number: > 0 and < 1 }))
        {
            yield return "Only some cells have a percent sign, and 0.12 is read as 0.12 %: write all alike if it means 12 %.";
        }

        if (_column.Cells.Any(c => c.Quantity is { Censoring: not 0 }))
        {
            yield return "Some values are detection limits (< or >): agree on how to read them. "
                + "`demofl data check` proposes the limit itself.";
        }

        if (_column.Cells.Any(c => c.Quantity is not null && c.Text[^1] is ')' or '-'))
        {
            yield return "Brackets or a trailing minus are read as negative, as in accounting: "
                + "correct the file if they mean something else.";
        }

        if (_column.Cells.Any(c => c.Quantity is not null && DurationCell.IsAmbiguous(c.Text)))
        {
            yield return "1:30 is read as hours and minutes, in seconds: write 0:01:30 if it means minutes and seconds.";
        }
    }

    /// <summary>The plain numbers that enough persons have, ascending.</summary>
    private IEnumerable<double> FrequentNumbers()
    {
        var cells = _column.Cells.ToLookup(cell => cell.Number);
        return _numbers.InRows(FieldDraft.LeastRows).Where(number => TalliedCell.AreFrequent(cells[number]));
    }

    /// <summary>
    /// The points of a rating scale. Its ends need the minimum row count of a category; the points between reveal nothing more.
    /// </summary>
    private ImmutableArray<string> Shown()
    {
        double[] ends = [.. FrequentNumbers()];
        if (ends.Length == 0)
        {
            return [];
        }

        int count = (int)(ends[^1] - ends[0]) + 1;
        var points = Enumerable.Range((int)ends[0], count);
        return [.. points.Select(point => point.ToString(CultureInfo.InvariantCulture))];
    }

    private string? QuestionFor(bool isScale)
    {
        if (_numbers.Distinct == 1)
        {
            return "It is the same in every row: check its type and its bounds.";
        }

        return isScale ? ScaleQuestion.Of(Shown()) : null;
    }
}
