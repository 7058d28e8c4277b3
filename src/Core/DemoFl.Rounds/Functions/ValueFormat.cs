using System.Runtime.InteropServices;
using System.Text;

namespace DemoFl.Rounds.Functions;

/// <summary>
/// Writes a <see cref="CallValue"/> in the binary format that base R can read too: a tag and a payload, with little-endian int32 for all
/// tags and lengths. <c>docs/develop/site-functions.md</c> has the table. <see cref="ValueReader"/> is the inverse.
/// </summary>
internal static class ValueFormat
{
    public enum Tag
    {
        Null = 0,
        Text = 1,
        List = 2,
        Map = 3,
        Array = 4,
        Table = 5,
    }

    public enum ElementType
    {
        Float = 1,
        Integer = 2,
        Boolean = 3,
        Text = 4,
    }

    /// <summary>The length that stands for a missing text.</summary>
    public const int Missing = -1;

    public static void Write(Stream stream, CallValue? value)
    {
        using var writer = new BinaryWriter(stream, Encoding.UTF8, leaveOpen: true);
        Write(writer, value);
    }

    /// <summary>The number of bytes that the values take, without encoding them into memory.</summary>
    public static long LengthOf(IReadOnlyList<CallValue?> values)
    {
        using var counter = new CountingStream();
        foreach (var value in values)
        {
            Write(counter, value);
        }

        return counter.Length;
    }

    /// <summary>Encodes values one after the other, followed by further bytes.</summary>
    public static byte[] ToBytes(IReadOnlyList<CallValue?> values, ReadOnlySpan<byte> suffix = default)
    {
        // A first pass finds the length, so that a large result is never copied into a growing buffer.
        byte[] bytes = new byte[LengthOf(values) + suffix.Length];
        using var stream = new MemoryStream(bytes);
        foreach (var value in values)
        {
            Write(stream, value);
        }

        stream.Write(suffix);
        return bytes;
    }

    private static void Write(BinaryWriter writer, CallValue? value)
    {
        switch (value)
        {
            case null:
                writer.Write((int)Tag.Null);
                break;
            case TextValue text:
                writer.Write((int)Tag.Text);
                WriteText(writer, text.Text);
                break;
            case ListValue list:
                writer.Write((int)Tag.List);
                writer.Write(list.Items.Count);
                foreach (var item in list.Items)
                {
                    Write(writer, item);
                }

                break;
            case MapValue map:
                writer.Write((int)Tag.Map);
                writer.Write(map.Items.Count);
                foreach (var (name, item) in map.Items)
                {
                    WriteText(writer, name);
                    Write(writer, item);
                }

                break;
            case ArrayValue array:
                WriteArray(writer, array);
                break;
            case TableValue table:
                WriteTable(writer, table);
                break;
        }
    }

    private static void WriteArray(BinaryWriter writer, ArrayValue array)
    {
        var type = array.Elements switch
        {
            double[] => ElementType.Float,
            long[] => ElementType.Integer,
            bool[] => ElementType.Boolean,
            _ => ElementType.Text,
        };
        writer.Write((int)Tag.Array);
        writer.Write((int)type);
        writer.Write(array.Dimensions.Length);
        Array.ForEach(array.Dimensions, writer.Write);
        Array.ForEach(array.Labels, labels => Write(writer, labels));
        WriteElements(writer, array.Elements);
    }

    private static void WriteTable(BinaryWriter writer, TableValue table)
    {
        writer.Write((int)Tag.Table);
        writer.Write(table.Rows);
        writer.Write(table.Columns.Count);
        foreach (var column in table.Columns)
        {
            WriteText(writer, column.Name);
            writer.Write((int)column.Kind);
            if (column.Kind == ColumnKind.Category)
            {
                writer.Write(column.Levels.Length);
                WriteElements(writer, column.Levels);
            }

            WriteElements(writer, column.Kind == ColumnKind.Text ? column.Texts : column.Numbers);
        }
    }

    private static void WriteElements(BinaryWriter writer, Array elements)
    {
        switch (elements)
        {
            case double[] floats:
                writer.Write(MemoryMarshal.AsBytes(floats.AsSpan()));
                break;
            case long[] integers:
                writer.Write(MemoryMarshal.AsBytes(integers.AsSpan()));
                break;
            case bool[] flags:
                writer.Write(MemoryMarshal.AsBytes(flags.AsSpan()));
                break;
            default:
                Array.ForEach((string?[])elements, text => WriteText(writer, text));
                break;
        }
    }

    private static void WriteText(BinaryWriter writer, string? text)
    {
        if (text is null)
        {
            writer.Write(Missing);
            return;
        }

        byte[] bytes = Encoding.UTF8.GetBytes(text);
        writer.Write(bytes.Length);
        writer.Write(bytes);
    }

    private sealed class CountingStream : MemoryStream
    {
        private long _length;

        public override long Length => _length;

        public override void Write(ReadOnlySpan<byte> buffer) => _length += buffer.Length;

        public override void Write(byte[] buffer, int offset, int count) => _length += count;
    }
}
