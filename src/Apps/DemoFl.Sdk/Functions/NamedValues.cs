using System.Runtime.InteropServices;
using DemoFl.Rounds.Functions;

namespace DemoFl.Sdk;

/// <summary>
/// Values by name: a call's arguments, a site function's result, or the totals. A value is a <c>double</c>, <c>long</c>, <c>bool</c> or
/// <c>string</c>, an array of these with up to eight dimensions, a nested <see cref="NamedValues"/>, or null. An <c>int</c> counts as a
/// <c>long</c>, and a <c>float</c> as a <c>double</c>. Arrays are copied as they are set and read. Not thread-safe while it is changed.
/// </summary>
public sealed class NamedValues
{
    /// <summary>An empty collection, to be filled by an initializer.</summary>
    public NamedValues()
        : this(new MapValue()) { }

    internal NamedValues(MapValue map) => Map = map;

    /// <summary>The names, in order. A Python or R function that returns one bare value gives it the empty name.</summary>
    public IReadOnlyList<string> Names => [.. Map.Items.Keys];

    internal MapValue Map { get; }

    /// <summary>A value. A driver in Python or R can also send a list, which is an <c>object[]</c>, or a <see cref="SiteTable"/>.</summary>
    /// <exception cref="KeyNotFoundException">There is none of this name.</exception>
    /// <exception cref="ArgumentException">The new value has another type than those above.</exception>
    public object? this[string name]
    {
        get => ObjectOf(Find(name));
        set => Map.Items[name] = ValueOf(value, name);
    }

    /// <summary>A value as a <typeparamref name="T"/>, such as <c>double[,]</c>. Integers can also be read as doubles.</summary>
    /// <exception cref="KeyNotFoundException">There is none of this name.</exception>
    /// <exception cref="InvalidCastException">It has another type or rank.</exception>
    public T Get<T>(string name)
    {
        var value = Find(name);
        if (value is ArrayValue array)
        {
            // R sends a vector of length one as a single number.
            int[] dimensions = typeof(T).IsSZArray && array.Dimensions is [] ? [1] : array.Dimensions;
            var wanted = typeof(T).GetElementType() ?? typeof(T);
            var elements = wanted == typeof(double) && array.Elements is long[] integers ? Floats(integers) : array.Elements;
            value = new ArrayValue(elements, dimensions);
        }

        object? found = ObjectOf(value);
        return found is T typed
            ? typed
            : throw new InvalidCastException($"'{name}' is {found?.GetType().Name ?? "null"}, and cannot be read as {typeof(T).Name}.");
    }

    /// <summary>The labels along an axis of an array, such as the categories of a pandas Series; null if it has none.</summary>
    public IReadOnlyList<string?>? GetLabels(string name, int axis = 0)
    {
        if (ArrayNamed(name, axis).Labels[axis] is not { } labels)
        {
            return null;
        }

        return [.. Enumerable.Range(0, labels.Elements.Length).Select(labels.TextAt)];
    }

    /// <summary>
    /// Labels an axis of an array, and returns this collection. Each site's labels must equal those that the driver expects.
    /// </summary>
    public NamedValues SetLabels(string name, IEnumerable<string> labels, int axis = 0)
    {
        var array = ArrayNamed(name, axis);
        string[] texts = [.. labels];
        if (texts.Length != array.Dimensions[axis])
        {
            throw new ArgumentException(
                $"'{name}' has {array.Dimensions[axis]} places along axis {axis}, not {texts.Length}.",
                nameof(labels)
            );
        }

        ArrayValue?[] axes = [.. array.Labels];
        axes[axis] = ArrayValue.Vector(texts);
        Map.Items[name] = new ArrayValue(array.Elements, array.Dimensions, axes);
        return this;
    }

    /// <summary>The values as they are now, which later changes do not reach.</summary>
    internal MapValue Snapshot()
    {
        var copy = new MapValue();
        foreach (var (name, value) in Map.Items)
        {
            copy.Items[name] = value;
        }

        return copy;
    }

    private static double[] Floats(long[] integers) => Array.ConvertAll(integers, integer => (double)integer);

    private static CallValue? ValueOf(object? value, string name) =>
        value switch
        {
            null => null,
            string text => new TextValue(text),
            NamedValues nested => nested.Snapshot(),
            SiteTable table => table.Value,
            double or float => ArrayValue.Of(Convert.ToDouble(value, provider: null)),
            long or int => ArrayValue.Of(Convert.ToInt64(value, provider: null)),
            bool flag => new ArrayValue(new[] { flag }, []),
            Array { Rank: <= ArrayValue.MaxRank } array when ElementsOf(array) is { } elements => new ArrayValue(
                elements,
                [.. Enumerable.Range(0, array.Rank).Select(array.GetLength)]
            ),
            _ => throw new ArgumentException(
                $"'{name}' is {value.GetType().Name}. Give a number, a text, or a rectangular array such as double[] or double[,].",
                nameof(value)
            ),
        };

    private static Array? ElementsOf(Array array) =>
        Type.GetTypeCode(array.GetType().GetElementType()) switch
        {
            _ when array.GetType().GetElementType()!.IsEnum => null,
            TypeCode.Double => Flat<double>(array).ToArray(),
            TypeCode.Single => Array.ConvertAll(Flat<float>(array).ToArray(), number => (double)number),
            TypeCode.Int64 => Flat<long>(array).ToArray(),
            TypeCode.Int32 => Array.ConvertAll(Flat<int>(array).ToArray(), number => (long)number),
            TypeCode.Boolean => Flat<bool>(array).ToArray(),
            TypeCode.String => Flat<string?>(array).ToArray(),
            _ => null,
        };

    /// <summary>The elements of an array of any rank, in row-major order. <typeparamref name="T"/> must be their type.</summary>
    private static Span<T> Flat<T>(Array array) =>
        MemoryMarshal.CreateSpan(
            ref System.Runtime.CompilerServices.Unsafe.As<byte, T>(ref MemoryMarshal.GetArrayDataReference(array)),
            array.Length
        );

    private static object? ObjectOf(CallValue? value) =>
        value switch
        {
            TextValue text => text.Text,
            ListValue list => list.Items.Select(ObjectOf).ToArray(),
            MapValue map => new NamedValues(new NamedValues(map).Snapshot()),
            TableValue table => new SiteTable(table),
            ArrayValue { Dimensions: [] } single => single.Elements.GetValue(0),
            ArrayValue { Elements: double[] floats } array => Shaped(floats, array.Dimensions),
            ArrayValue { Elements: long[] integers } array => Shaped(integers, array.Dimensions),
            ArrayValue { Elements: bool[] flags } array => Shaped(flags, array.Dimensions),
            ArrayValue array => Shaped((string?[])array.Elements, array.Dimensions),
            _ => null,
        };

    private static Array Shaped<T>(T[] elements, int[] dimensions)
    {
        var array = Array.CreateInstance(typeof(T), dimensions);
        elements.CopyTo(Flat<T>(array));
        return array;
    }

    private CallValue? Find(string name) =>
        Map.Items.TryGetValue(name, out var value)
            ? value
            : throw new KeyNotFoundException($"There is no value '{name}'. The names are: {string.Join(", ", Map.Items.Keys)}.");

    private ArrayValue ArrayNamed(string name, int axis) =>
        Find(name) is ArrayValue array && axis >= 0 && axis < array.Dimensions.Length
            ? array
            : throw new ArgumentOutOfRangeException(nameof(axis), $"'{name}' is no array with an axis {axis}.");
}
