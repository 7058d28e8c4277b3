using System.Globalization;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>A result as the checks compare it: the arrays of a summed one, or the columns of a released table. Immutable.</summary>
internal sealed class ResultEntries
{
    private readonly OrderedDictionary<string, ResultEntry> _entries = [];

    public ResultEntries(CallValue? result)
    {
        foreach (var column in (result as TableValue)?.Columns ?? [])
        {
            // Texts count as labels, so that other texts are another result.
            var cells = new ArrayValue(column.Numbers, [column.Numbers.Length], [ArrayValue.Vector(column.Texts)]);
            _entries[column.Name] = new ResultEntry(cells);
        }

        foreach (var (name, value) in (result as MapValue)?.Items ?? [])
        {
            if (value is ArrayValue { Elements: not string[] } array)
            {
                _entries[name] = new ResultEntry(array);
            }
        }
    }

    public IEnumerable<string> Names => _entries.Keys;

    public bool AreZero => _entries.Values.All(entry => Array.TrueForAll(entry.Cells, cell => cell == 0));

    /// <summary>Null for a name that the result lacks.</summary>
    public ResultEntry? this[string name] => _entries.GetValueOrDefault(name);

    /// <summary>Such as "'mean' and 'sd' of moments", or "the result of mean" for a bare value.</summary>
    public static string Describe(string function, IReadOnlyList<string> names)
    {
        const int Shown = 5;
        if (names is [""])
        {
            return $"the result of {function}";
        }

        string listed = string.Join(", ", names.Take(Shown).Select(name => $"'{TextTable.Printable(name)}'"));
        string more = names.Count > Shown ? $" and {names.Count - Shown} more" : "";
        return $"{listed}{more} in the result of {function}";
    }

    /// <summary>The entries that differ from those of another result, or that only one of the two has.</summary>
    public string[] DifferingFrom(ResultEntries other, double tolerance)
    {
        return [.. Names.Union(other.Names).Where(name => !IsAlike(name))];

        bool IsAlike(string name) => other[name] is { } theirs && this[name]?.IsCloseTo(theirs, tolerance) == true;
    }
}

/// <summary>One array of a result. Immutable.</summary>
internal sealed class ResultEntry(ArrayValue array)
{
    /// <summary>A larger relative difference is no rounding error, even in single precision or of a numerical derivative.</summary>
    public const double Loose = 1e-4;

    /// <summary>Two runs of one computation agree to this, in whichever order their threads add.</summary>
    public const double Tight = 1e-9;

    /// <summary>The rounding error of a cell whose terms cancel follows the array's largest cell, of which this share is added.</summary>
    private const double ShareOfLargest = 0.01;

    /// <summary>A smaller difference may be the rounding error of a cell that should be zero.</summary>
    private const double Negligible = 1e-10;

    private double? _largest;

    /// <summary>In row-major order.</summary>
    public double[] Cells { get; } = NumbersOf(array.Elements);

    private ArrayValue Array => array;

    private double Largest => _largest ??= Cells.Where(double.IsFinite).Select(Math.Abs).DefaultIfEmpty().Max();

    public bool HasLayoutOf(ResultEntry other)
    {
        if (!array.Dimensions.SequenceEqual(other.Array.Dimensions))
        {
            return false;
        }

        return array.Labels.Zip(other.Array.Labels).All(axis => TextsOf(axis.First).SequenceEqual(TextsOf(axis.Second)));
    }

    public bool IsCloseTo(ResultEntry other, double tolerance) =>
        HasLayoutOf(other) && Cells.Zip(other.Cells).All(cell => AreClose(cell.First, cell.Second, tolerance));

    /// <summary>Compares two numbers of this entry. NaN equals NaN.</summary>
    public bool AreClose(double one, double other, double tolerance)
    {
        if (!double.IsFinite(one) || !double.IsFinite(other))
        {
            return one.Equals(other);
        }

        double scale = Math.Abs(one) + Math.Abs(other) + (ShareOfLargest * Largest);
        return Math.Abs(one - other) <= (tolerance * scale) + Negligible;
    }

    /// <summary>A cell's labels on the axes that have some.</summary>
    public IEnumerable<string> LabelsOf(int cell)
    {
        for (int axis = array.Dimensions.Length - 1; axis >= 0; axis--)
        {
            if (array.Labels[axis]?.TextAt(cell % array.Dimensions[axis]) is { } label)
            {
                yield return label;
            }

            cell /= array.Dimensions[axis];
        }
    }

    private static double[] NumbersOf(Array elements) =>
        elements as double[] ?? [.. elements.Cast<object>().Select(cell => Convert.ToDouble(cell, CultureInfo.InvariantCulture))];

    private static IEnumerable<string?> TextsOf(ArrayValue? labels) =>
        labels is null ? [] : Enumerable.Range(0, labels.Elements.Length).Select(labels.TextAt);
}
