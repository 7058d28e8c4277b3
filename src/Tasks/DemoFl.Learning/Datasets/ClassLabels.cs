using System.Globalization;

namespace DemoFl.Learning;

/// <summary>The labels of a table as they are read: few texts, and which of them each example has.</summary>
internal sealed class ClassLabels(string path)
{
    private readonly Dictionary<string, int> _codes = new(StringComparer.Ordinal);
    private readonly List<string> _texts = [];
    private readonly List<int> _lines = [];
    private readonly List<int> _labels = [];

    /// <summary>Whether all are class numbers, which mean the same in every file.</summary>
    public bool AreNumbers => _texts.TrueForAll(text => Whole(text) >= 0);

    public void Add(string label, int line)
    {
        if (!_codes.TryGetValue(label, out var code))
        {
            _codes.Add(label, code = _texts.Count);
            _texts.Add(label);
            _lines.Add(line);
        }

        _labels.Add(code);
    }

    /// <summary>
    /// The number of each example's class. Whole numbers from 0 up are class numbers; other labels are names, numbered in ordinal order or as the caller lists them. Names from the
    /// file's first line, or a number of classes from the caller, fix how many there are.
    /// </summary>
    /// <param name="headerNames">The names of the classes, where the file's first line has them.</param>
    /// <param name="asked">What the caller says of the classes.</param>
    /// <returns>The names are null where a class has none.</returns>
    /// <exception cref="InvalidDataException">There are labels beyond the given classes, or fractions: a regression target.</exception>
    public (int[] Labels, int Classes, IReadOnlyList<string>? Names) Number(IReadOnlyList<string> headerNames, ClassList asked)
    {
        if (asked.Names is { } known) return (Numbered(known), known.Count, known);

        var promised = asked.Count > 0 ? asked.Count : headerNames.Count;
        var limit = promised > 0 ? promised : Dataset.MaxClasses;
        var numbers = _texts.ConvertAll(Whole);
        if (numbers.TrueForAll(number => number >= 0))
        {
            var beyond = numbers.FindIndex(number => number >= limit);
            if (beyond >= 0)
                throw new InvalidDataException(
                    $"{path}:{_lines[beyond]}: label {_texts[beyond]} is not one of {limit} classes, 0 to {limit - 1}; "
                    + "load the set with classes=N, or choose another label column.");
            return (Each(numbers), promised > 0 ? promised : Math.Max(2, numbers.Max() + 1), headerNames.Count > 0 ? headerNames : null);
        }

        var fraction = _texts.FindIndex(IsFraction);
        if (fraction >= 0)
        {
            throw new InvalidDataException(
                $"{path}:{_lines[fraction]}: label '{_texts[fraction]}' is a fraction; classes are integers or names. "
                + "Choose another label column, or bin the values.");
        }

        if (_texts.Count > limit)
            throw new InvalidDataException(
                $"{path}: there are {_texts.Count} different labels, allowed are {limit}; load the set with classes=N, or choose another label column.");
        string[] names = [.. _texts.Order(StringComparer.Ordinal)];
        var count = promised > 0 ? promised : Math.Max(2, names.Length);
        return (Numbered(names), count, count == names.Length ? names : null);
    }

    private int[] Numbered(IReadOnlyList<string> names)
    {
        var numbers = names.Index().ToDictionary(name => name.Item, name => name.Index, StringComparer.Ordinal);
        var unknown = _texts.FindIndex(text => !numbers.ContainsKey(text));
        return unknown < 0
            ? Each(_texts.ConvertAll(text => numbers[text]))
            : throw new InvalidDataException($"{path}:{_lines[unknown]}: label '{_texts[unknown]}' is not one of the classes {string.Join(", ", names)}; correct it, or the classes.");
    }

    private int[] Each(List<int> numbers) => [.. _labels.Select(code => numbers[code])];

    private static int Whole(string label) =>
        double.TryParse(label, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
        && value is >= 0 and < int.MaxValue && value == Math.Floor(value)
            ? (int)value
            : -1;

    private static bool IsFraction(string label) =>
        double.TryParse(label, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) && value != Math.Floor(value);
}
