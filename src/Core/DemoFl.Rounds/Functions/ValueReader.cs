using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using static DemoFl.Rounds.Functions.ValueFormat;

namespace DemoFl.Rounds.Functions;

/// <summary>
/// Reads the <see cref="ValueFormat"/> from an untrusted source. It allocates nothing for a length that the remaining bytes cannot hold,
/// and its errors never quote the content.
/// </summary>
/// <param name="stream">The source.</param>
/// <param name="length">The most bytes that the values may have together.</param>
internal sealed class ValueReader(Stream stream, long length)
{
    private const int MaxDepth = 32;
    private const int MaxValues = 100_000;

    private long _left = length;
    private int _values;

    /// <summary>Reads the first value of a file, which must not be longer than <paramref name="maxBytes"/>.</summary>
    /// <exception cref="InvalidDataException">It is longer, or malformed.</exception>
    public static CallValue? ReadFile(string path, long maxBytes)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        return file.Length <= maxBytes
            ? new ValueReader(file, file.Length).Read()
            : throw new InvalidDataException($"The value has {file.Length} bytes, and at most {maxBytes} are allowed.");
    }

    /// <exception cref="InvalidDataException">The next value is malformed or cut.</exception>
    public CallValue? Read() => Read(depth: 0);

    private static InvalidDataException Malformed(string flaw) => new($"The value is malformed: {flaw}.");

    private static InvalidDataException TooManyParts() =>
        Malformed($"it is nested more than {MaxDepth} deep, or has more than {MaxValues} parts; use arrays");

    private CallValue? Read(int depth)
    {
        _values++;
        if (depth > MaxDepth || _values > MaxValues)
        {
            throw TooManyParts();
        }

        return (Tag)ReadInteger() switch
        {
            Tag.Null => null,
            Tag.Text => new TextValue(ReadName()),
            Tag.List => new ListValue(Repeat(ReadCountOfValues(), () => Read(depth + 1))),
            Tag.Map => ReadMap(depth),
            Tag.Array => ReadArray(depth),
            Tag.Table => ReadTable(),
            _ => throw Malformed("a tag is unknown"),
        };
    }

    private MapValue ReadMap(int depth)
    {
        var map = new MapValue();
        for (int left = ReadCount(); left > 0; left--)
        {
            if (!map.Items.TryAdd(ReadName(), Read(depth + 1)))
            {
                throw Malformed("a name occurs twice");
            }
        }

        return map;
    }

    private ArrayValue ReadArray(int depth)
    {
        var type = (ElementType)ReadInteger();
        int rank = ReadCount();
        if (rank > ArrayValue.MaxRank)
        {
            throw Malformed($"an array has more than {ArrayValue.MaxRank} dimensions");
        }

        int[] dimensions = Repeat(rank, ReadCount);
        var labels = Array.ConvertAll(dimensions, size => ReadLabels(size, depth));
        int count = int.CreateSaturating(dimensions.Aggregate(1.0, (product, size) => product * size));
        Array elements = type switch
        {
            ElementType.Float => ReadElements<double>(count),
            ElementType.Integer => ReadElements<long>(count),
            ElementType.Boolean => Array.ConvertAll(ReadElements<byte>(count), flag => flag != 0),
            ElementType.Text => Repeat(count, ReadText),
            _ => throw Malformed("an array's type is unknown"),
        };
        return new ArrayValue(elements, dimensions, labels);
    }

    private ArrayValue? ReadLabels(int size, int depth) =>
        Read(depth + 1) switch
        {
            null => null,
            ArrayValue { Dimensions: [var count], Labels: [null] } labels when count == size => labels,
            _ => throw Malformed("the labels do not fit their axis"),
        };

    private TableValue ReadTable()
    {
        int rows = ReadCount();
        return new TableValue(rows, Repeat(ReadCountOfValues(), () => ReadColumn(rows)));
    }

    private ValueColumn ReadColumn(int rows)
    {
        _values++;
        var column = new ValueColumn(ReadName(), (ColumnKind)ReadInteger());
        if (!Enum.IsDefined(column.Kind))
        {
            throw Malformed("a column's kind is unknown");
        }

        if (column.Kind == ColumnKind.Text)
        {
            return column with { Texts = Repeat(rows, ReadText) };
        }

        string[] levels = column.Kind == ColumnKind.Category ? Repeat(ReadCount(), ReadName) : [];
        return column with { Levels = levels, Numbers = ReadElements<double>(rows) };
    }

    /// <summary>Every item begins with an integer, which bounds their number.</summary>
    private T[] Repeat<T>(int count, Func<T> read)
    {
        Require((long)count * sizeof(int));
        var items = new T[count];
        for (int i = 0; i < count; i++)
        {
            items[i] = read();
        }

        return items;
    }

    private string ReadName() => ReadText() ?? throw Malformed("a name is missing");

    private string? ReadText()
    {
        int bytes = ReadInteger();
        return bytes == Missing ? null : Encoding.UTF8.GetString(ReadElements<byte>(bytes));
    }

    /// <summary>The remaining bytes are no bound here, because each of several nested lists could claim all of them.</summary>
    private int ReadCountOfValues() => ReadCount() is var count && count <= MaxValues - _values ? count : throw TooManyParts();

    private int ReadCount() => ReadInteger() is >= 0 and var count ? count : throw Malformed("a length is negative");

    private int ReadInteger()
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        Fill(bytes);
        return BinaryPrimitives.ReadInt32LittleEndian(bytes);
    }

    private T[] ReadElements<T>(int count)
        where T : unmanaged
    {
        Require((long)count * Unsafe.SizeOf<T>());
        var elements = new T[count];
        Fill(MemoryMarshal.AsBytes(elements.AsSpan()));
        return elements;
    }

    private void Fill(Span<byte> bytes)
    {
        Require(bytes.Length);
        _left -= bytes.Length;
        if (stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false) < bytes.Length)
        {
            throw Malformed("it ends early");
        }
    }

    private void Require(long bytes)
    {
        if (bytes < 0 || bytes > Math.Min(_left, int.MaxValue))
        {
            throw Malformed("it ends early");
        }
    }
}
