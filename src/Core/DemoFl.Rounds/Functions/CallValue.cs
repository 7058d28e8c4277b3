using System.Globalization;

namespace DemoFl.Rounds.Functions;

/// <summary>
/// An argument or a result of a site function, or a message about one, in the form that all languages share. Null stands for no value.
/// <see cref="ValueFormat"/> has the encoding. Nobody changes a value after it is made.
/// </summary>
internal abstract class CallValue
{
    /// <exception cref="InvalidDataException">The value has another type.</exception>
    public static T As<T>(CallValue? value)
        where T : CallValue => value as T ?? throw new InvalidDataException($"A {typeof(T).Name} was expected.");
}

internal sealed class TextValue(string text) : CallValue
{
    public string Text => text;
}

internal sealed class ListValue(IReadOnlyList<CallValue?> items) : CallValue
{
    public IReadOnlyList<CallValue?> Items => items;
}

/// <summary>Values by name, in the order of their insertion. The typed getters throw <see cref="InvalidDataException"/>.</summary>
internal sealed class MapValue : CallValue
{
    public OrderedDictionary<string, CallValue?> Items { get; } = [];

    /// <summary>Null for a name that the map lacks.</summary>
    public CallValue? this[string name]
    {
        get => Items.GetValueOrDefault(name);
        init => Items[name] = value;
    }

    public string Text(string name) => As<TextValue>(this[name]).Text;

    public IReadOnlyList<CallValue?> List(string name) => As<ListValue>(this[name]).Items;

    public string[] Texts(string name) => [.. List(name).Select(item => As<TextValue>(item).Text)];

    public long Integer(string name, long min = 0, long max = long.MaxValue) =>
        this[name] is ArrayValue { Elements: long[] and [var number] } && number >= min && number <= max
            ? number
            : throw new InvalidDataException($"'{name}' is no integer from {min} to {max}.");

    public static ListValue ListOf(IEnumerable<string> texts) => new([.. texts.Select(text => new TextValue(text))]);
}

/// <summary>A number, a vector, a matrix or a tensor.</summary>
/// <param name="elements">An array of double, long, bool or string, in row-major order. A null string is missing.</param>
/// <param name="dimensions">The length of each axis; none for a single number.</param>
/// <param name="labels">For each axis, null or its labels as an array of rank 1. Null if no axis has labels.</param>
internal sealed class ArrayValue(Array elements, int[] dimensions, ArrayValue?[]? labels = null) : CallValue
{
    public const int MaxRank = 8;

    public Array Elements => elements;

    public int[] Dimensions => dimensions;

    public ArrayValue?[] Labels { get; } = labels ?? new ArrayValue?[dimensions.Length];

    public static ArrayValue Of(long number) => new(new[] { number }, []);

    public static ArrayValue Of(double number) => new(new[] { number }, []);

    public static ArrayValue Vector(Array elements) => new(elements, [elements.Length]);

    /// <summary>An element as text. The number 1 reads alike as an integer, as a float, and as the text that R makes of it.</summary>
    public string? TextAt(int index) =>
        elements switch
        {
            double[] floats => floats[index].ToString("R", CultureInfo.InvariantCulture),
            long[] integers => integers[index].ToString(CultureInfo.InvariantCulture),
            bool[] flags => flags[index] ? "TRUE" : "FALSE",
            _ => ((string?[])elements)[index],
        };
}

/// <summary>A data frame. Every column has <paramref name="rows"/> cells.</summary>
internal sealed class TableValue(int rows, IReadOnlyList<ValueColumn> columns) : CallValue
{
    public int Rows => rows;

    public IReadOnlyList<ValueColumn> Columns => columns;
}

/// <summary>A column of a <see cref="TableValue"/>. Text is in <see cref="Texts"/>, and all other kinds in <see cref="Numbers"/>.</summary>
internal sealed record ValueColumn(string Name, ColumnKind Kind)
{
    /// <summary>NaN is missing.</summary>
    public double[] Numbers { get; init; } = [];

    /// <summary>Null is missing.</summary>
    public string?[] Texts { get; init; } = [];

    /// <summary>The names of a category's codes.</summary>
    public string[] Levels { get; init; } = [];
}

/// <summary>The numbers are those of the <see cref="ValueFormat"/>.</summary>
internal enum ColumnKind
{
    Number = 1,

    /// <summary>Zero-based codes.</summary>
    Category = 2,

    /// <summary>Days since 1970.</summary>
    Date = 3,

    /// <summary>Seconds since 1970, in UTC.</summary>
    Timestamp = 4,
    Text = 5,

    /// <summary>0 or 1. R needs to know, because it would take these numbers for the positions of rows.</summary>
    Boolean = 6,
}
