using System.Globalization;
using System.Text;

namespace DemoFl.Tables;

/// <summary>Parses categories to their schema indices, ignoring case unless two categories differ only in case.</summary>
internal sealed class CategoryCells : FieldCells
{
    private const int Missing = -1,
        Unknown = -2;

    /// <summary>An undeclared marker that could be a category, as "None" beside "Mild" and "Severe".</summary>
    private const int Doubtful = -3;
    private const int MostKept = 10_000;
    private const int LettersOnStack = 128;

    /// <summary>Common spellings of false and true.</summary>
    private static readonly string[][] NoAndYes =
    [
        ["no", "n", "false", "f", "0"],
        ["yes", "y", "true", "t", "1"],
    ];

    private readonly Dictionary<string, int> _known = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int>.AlternateLookup<ReadOnlySpan<char>> _lookup;

    /// <exception cref="InvalidDataException">The mapping names an unknown category.</exception>
    public CategoryCells(SchemaField field, FieldMapping mapping, MisfitList misfits)
        : base(field, mapping, misfits)
    {
        _lookup = _known.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (var (index, category) in field.Levels.Index())
        {
            _known[category] = index;
        }

        foreach (var (text, category) in field.Notation.Spellings)
        {
            _known[text] = category;
        }

        // One owner's NA or 9 may be missing although another's is a category.
        foreach (string marker in mapping.Missing)
        {
            _known[marker] = Missing;
        }

        foreach (var (cell, category) in mapping.Codes)
        {
            _known[cell] = field.Levels.IndexOf(category) is >= 0 and var index
                ? index
                : throw new InvalidDataException(
                    $"The mapping maps '{cell}' of '{field.Name}' to '{category}', but its categories are {string.Join(", ", field.Levels)}."
                );
            _known.TryAdd(Accents.Composed(cell), index);
        }
    }

    /// <summary>Reads a cell. A marker such as "NA" is missing unless it is a category, or could be one.</summary>
    public override double Read(TableReader table, int column) =>
        table.CellOf(column).IsEmpty && !HasEmptySpelling() ? double.NaN : ReadValue(table, column);

    protected override double ReadValue(TableReader table, int column)
    {
        int category = Find(table, column);
        if (category == Doubtful)
        {
            return Misfits(MisfitKind.CategoryOrMissing, table, column);
        }

        if (category >= 0)
        {
            return category;
        }

        if (category == Unknown)
        {
            return Misfits(MisfitKind.NoLevel, table, column);
        }

        return double.NaN;
    }

    /// <summary>Whether the schema lists the empty text as a spelling of yes or no.</summary>
    private bool HasEmptySpelling() => Field.Notation.Spellings.Any(spelling => spelling.Text.Length == 0);

    private int Find(TableReader table, int column)
    {
        var cell = table.CellOf(column);
        Span<char> letters = stackalloc char[LettersOnStack];
        if (
            cell.Length <= LettersOnStack
            && Ascii.ToUtf16(cell, letters, out int length) == System.Buffers.OperationStatus.Done
            && _lookup.TryGetValue(letters[..length], out int category)
        )
        {
            return category;
        }

        string text = table.TextOf(column);
        if (!_known.TryGetValue(text, out category))
        {
            category = CategoryOfNew(text);
            if (_known.Count < MostKept)
            {
                _known[text] = category;
            }
        }

        return category;
    }

    /// <summary>The category of which the text is another spelling; negative if there is none.</summary>
    public static int Meant(SchemaField field, string text)
    {
        if (NameKey.Find(field.Levels, text) is >= 0 and var same)
        {
            return same;
        }

        text = Digits.ToAscii(text);
        if (NameKey.Find([.. field.Levels.Select(Digits.ToAscii)], text) is >= 0 and var narrow)
        {
            return narrow;
        }

        if (field.Type == FieldType.YesNo && AnswerOf(text) is >= 0 and var answer && AnswerOf(field.Levels[answer]) == answer)
        {
            return answer;
        }

        // 1.0 matches category 1: exporters write integers as floats in a column with missing values.
        if (!TryParse(text, out double number))
        {
            return Unknown;
        }

        int equal = Array.FindIndex([.. field.Levels], level => TryParse(level, out double value) && value == number);
        return equal >= 0 ? equal : Unknown;
    }

    private static bool TryParse(string text, out double number) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out number);

    private static int AnswerOf(string text) => Array.FindIndex(NoAndYes, words => words.Contains(text.ToLowerInvariant()));

    private int CategoryOfNew(string text)
    {
        if (SaysMissing(text) || Field.Markers.Contains(text))
        {
            return Missing;
        }

        if (MissingCodes.IsNone(text) && Meant(Field, text) is >= 0 and var none)
        {
            return none;
        }

        if (MissingValue.Is(text))
        {
            return MissingCodes.CouldBeCategory(text, Field) ? Doubtful : Missing;
        }

        if (_known.TryGetValue(Accents.Composed(text), out int composed))
        {
            return composed;
        }

        if (TryParse(text, out double number) && (IsMissingCode(number) || Field.IsInMissingRange(number)))
        {
            return Missing;
        }

        return Meant(Field, text);
    }
}
