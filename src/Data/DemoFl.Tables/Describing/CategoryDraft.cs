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

        var cells = column.Cells.Select(cell => new Category(Accents.Composed(cell.Text), [cell]));
        var byMissingWord = cells.ToLookup(cell => MissingCodes.IsWord(cell.Text));
        var values = byMissingWord[false].GroupBy(cell => NameKey.Of(cell.Text));
        _categories = [.. values.SelectMany(Merged)];

        var missingWords = byMissingWord[true];
        var errors = missingWords.Select(cell => cell.Text).Where(MissingCodes.IsError);
        _errors = [.. errors.Order(StringComparer.Ordinal)];

        // These are common words, which identify nobody however rare they are.
        var wordCells = missingWords.Where(cell => !_errors.Contains(cell.Text));
        string[] words = [.. wordCells.GroupBy(cell => NameKey.Of(cell.Text)).Select(UsualSpelling)];
        string[] names = [.. _categories.Select(category => category.Text), .. words];
        _markers = [.. words, .. column.Markers.Keys.Where(CouldBeCategory)];

        bool CouldBeCategory(string marker) => (column.HasNulls && marker != "NaN") || MissingCodes.CouldBeCategory(marker, names);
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
        Category[] spellings = [.. cells.GroupBy(cell => cell.Text, Category.Union)];
        string name = UsualSpelling(spellings);
        string[] frequent = [.. spellings.Where(s => s.IsFrequent).Select(s => s.Text)];
        if (frequent.Length > 1 && Synonyms.OfAnswer(name) is not ("yes" or "no"))
        {
            _questions.Add(
                $"{FieldDraft.Quoted(frequent)} are separate categories: keep only one in \"categories\" if they mean the same."
            );
            return spellings;
        }

        return [Category.Union(name, spellings)];
    }

    private static string UsualSpelling(IEnumerable<Category> spellings) => spellings.MaxBy(spelling => spelling.Count)!.Text;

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
        bool isLoneWord = categories is [{ Length: > 1 }];
        foreach (var (no, yes) in Answers)
        {
            string? foundNo = SpellingIn(categories, no);
            string? foundYes = SpellingIn(categories, yes);
            bool hasBoth = foundNo is not null && foundYes is not null;
            bool hasEither = foundNo is not null || foundYes is not null;
            if (hasBoth || (isLoneWord && hasEither))
            {
                return (foundNo ?? Like(foundYes!, no), foundYes ?? Like(foundNo!, yes));
            }
        }

        return null;
    }

    private static string? SpellingIn(string[] categories, string word) =>
        Array.Find(categories, category => category.Equals(word, StringComparison.OrdinalIgnoreCase));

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

        public static Category Union(string text, IEnumerable<Category> categories) =>
            new(text, [.. categories.SelectMany(category => category.Cells)]);
    }
}
