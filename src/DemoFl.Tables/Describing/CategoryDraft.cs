namespace DemoFl.Tables;

/// <summary>Infers the type of a non-numeric column: boolean, categorical or free text.</summary>
internal sealed class CategoryDraft
{
    /// <summary>Maximum number of categories; more would dominate the model's inputs.</summary>
    public const int MaxCategories = 100;

    public const string OnlyOne = "There is one category here: add those that other owners have.";

    /// <summary>Minimum fraction of rows that the listed categories must cover.</summary>
    private const double MinCoverage = 0.5;

    /// <summary>Known pairs of false and true values.</summary>
    private static readonly (string No, string Yes)[] Answers =
    [
        ("no", "yes"),
        ("false", "true"),
        ("n", "y"),
        ("f", "t"),
        ("nein", "ja"),
        ("nee", "ja"),
        ("nej", "ja"),
        ("non", "oui"),
        ("no", "sí"),
        ("no", "si"),
        ("não", "sim"),
        ("nie", "tak"),
        ("negative", "positive"),
        ("absent", "present"),
    ];

    private readonly ColumnTally _column;
    private readonly Category[] _categories;
    private readonly List<string> _questions = [];
    private readonly string[] _markers;
    private readonly string[] _errors;
    private readonly bool _isTarget;

    public CategoryDraft(ColumnTally column, bool isTarget)
    {
        _column = column;
        _isTarget = isTarget;

        var cells = column.Cells.Select(c => new Category(Accents.Composed(c.Text), [c])).ToLookup(c => MissingCodes.IsWord(c.Text));
        _categories = [.. cells[false].GroupBy(c => NameKey.Of(c.Text)).SelectMany(Merged)];
        _errors = [.. cells[true].Select(c => c.Text).Where(MissingCodes.IsError).Order(StringComparer.Ordinal)];
        string[] words =
            [.. cells[true].Where(c => !_errors.Contains(c.Text)).GroupBy(c => NameKey.Of(c.Text), (_, g) => g.MaxBy(c => c.Count)!.Text)],
            names = [.. _categories.Select(c => c.Text), .. words];

        // These are common words, which identify nobody however rare they are.
        _markers = [.. words, .. column.Markers.Keys.Where(m => (column.HasNulls && m != "NaN") || MissingCodes.CouldBeCategory(m, names))];
    }

    public SchemaField Field()
    {
        var field = Kind();
        return field.Type == FieldType.Text
            ? field
            : field with
            {
                Missing = [.. _errors],
                Question = FieldDraft.Asked([.. _questions, field.Question]),
            };
    }

    /// <summary>Merges rare spellings into the most frequent. Frequent ones stay apart: AA and Aa are genotypes.</summary>
    private Category[] Merged(IEnumerable<Category> cells)
    {
        Category[] spellings = [.. cells.GroupBy(c => c.Text).Select(g => new Category(g.Key, [.. g.SelectMany(c => c.Cells)]))];
        string name = spellings.MaxBy(s => s.Count)!.Text;
        string[] frequent = [.. spellings.Where(s => s.IsFrequent).Select(s => s.Text)];
        if (frequent.Length > 1 && Synonyms.OfAnswer(name) is not ("yes" or "no"))
        {
            _questions.Add(
                $"{FieldDraft.Quoted(frequent)} are separate categories: keep only one in \"categories\" if they mean the same."
            );
            return spellings;
        }

        return [new Category(name, [.. spellings.SelectMany(s => s.Cells)])];
    }

    /// <summary>A question for a column that is not learned from, although it does not look like free text.</summary>
    private string? TextQuestion(long rows)
    {
        if (2 * _column.Kinds.Dates > rows)
        {
            return "Dates mixed with other text: set its type to 'date', and `demofl data check` lists the other cells.";
        }

        if (2 * _column.Kinds.Numbers > rows)
        {
            return "Numbers mixed with other text: set its type to 'number', and `demofl data check` lists the other cells.";
        }

        if (_categories.Length == 0 || _categories.Length > rows / 2)
        {
            return null;
        }

        if (_categories.Length > MaxCategories)
        {
            return $"More than {MaxCategories} categories: group them or list them in 'categories', or the column is not used.";
        }

        return "Most values have fewer than 10 rows or persons and are not shown: list in 'categories' those that may be public, "
            + "or the column is not used.";
    }

    private SchemaField Kind()
    {
        var field = new SchemaField(_column.Name, FieldType.Category);
        if (_categories.Length is 1 or 2 && AnswersOf([.. _categories.Select(l => l.Text)]) is { } answers)
        {
            return WithAnswers(field, [answers.No, answers.Yes, .. _markers]);
        }

        var shown = _categories.Where(l => l.IsFrequent || (_isTarget && _categories.Length == 2)).ToArray();
        long rows = _categories.Sum(l => (long)l.Count) + _column.Others.Words + _column.Others.Numbers + _column.Others.Dates;
        if (shown.Length is 0 or > MaxCategories || shown.Sum(l => (long)l.Count) < MinCoverage * rows)
        {
            return field with { Type = FieldType.Text, Question = TextQuestion(rows) };
        }

        field = CategoryOrder.Drafted(field, [.. shown.Select(l => l.Text), .. _markers], _column.Declared);
        field = DoubtfulValues.WithMarkers(field, field.Levels.Intersect(_markers));
        if (shown.Sum(l => (long)l.Count) < rows)
        {
            return DoubtfulValues.WithRareCategories(field);
        }

        if (field.Levels.Length == 1)
        {
            return field.Asking(OnlyOne);
        }

        if (_isTarget && CategoryOrder.InDeclaredOrder(field.Levels, _column.Declared) is null)
        {
            return AskingForEvent(field);
        }

        return field;
    }

    /// <summary>A boolean always has its no first, so answers that the file declares in another order are categories.</summary>
    private SchemaField WithAnswers(SchemaField field, string[] usualOrder)
    {
        string[] order = CategoryOrder.InDeclaredOrder(usualOrder, _column.Declared) ?? usualOrder;
        if (!order.SequenceEqual(usualOrder))
        {
            return DoubtfulValues.WithMarkers(CategoryOrder.Drafted(field, order, _column.Declared), _markers);
        }

        field = field with { Levels = [.. usualOrder] };
        return _markers is [] ? field with { Type = FieldType.YesNo } : DoubtfulValues.WithMarkers(field, _markers);
    }

    /// <summary>Asks which of a target's two categories is the event, unless their words say so.</summary>
    public static SchemaField AskingForEvent(SchemaField target) =>
        target is { Type: FieldType.Category, Levels: [var first, var second], EventByWords: null, RareAs: null }
            ? target.Asking($"Is '{second}' the event? The second of two categories counts as the event: swap them if it is '{first}'.")
            : target;

    /// <summary>
    /// The column's false and true values; an absent one takes the other's letter case. A lone single letter is inconclusive.
    /// </summary>
    private static (string No, string Yes)? AnswersOf(string[] categories)
    {
        foreach (var (no, yes) in Answers)
        {
            string? foundNo = Array.Find(categories, l => l.Equals(no, StringComparison.OrdinalIgnoreCase)),
                foundYes = Array.Find(categories, l => l.Equals(yes, StringComparison.OrdinalIgnoreCase));
            if ((foundNo is not null && foundYes is not null) || (categories is [{ Length: > 1 }] && (foundNo ?? foundYes) is not null))
            {
                return (foundNo ?? Like(foundYes!, no), foundYes ?? Like(foundNo!, yes));
            }
        }

        return null;
    }

    private static string Like(string spelt, string word)
    {
        if (spelt.All(char.IsUpper))
        {
            return word.ToUpperInvariant();
        }

        return char.IsUpper(spelt[0]) ? char.ToUpperInvariant(word[0]) + word[1..] : word;
    }

    private sealed record Category(string Text, TalliedCell[] Cells)
    {
        public int Count => Cells.Sum(cell => cell.Count);

        public bool IsFrequent => TalliedCell.AreFrequent(Cells);
    }
}
