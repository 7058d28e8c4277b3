using System.Buffers.Binary;
using System.Text;

namespace DemoFl.Trees;

/// <summary>XGBoost's Universal Binary JSON (ubjson.org, draft 12): numbers are big-endian, and lengths always 64 bits.</summary>
internal sealed class UbjModelWriter(Stream stream) : IModelWriter
{
    public void BeginObject() => stream.WriteByte((byte)'{');

    public void EndObject() => stream.WriteByte((byte)'}');

    public void Name(string name) => Counted(name);

    public void BeginArray(int length)
    {
        stream.Write("[#L"u8);
        Big(length);
    }

    public void EndArray()
    {
        // A length-prefixed array has no end marker.
    }

    public void Text(string value)
    {
        stream.WriteByte((byte)'S');
        Counted(value);
    }

    public void Integer(long value)
    {
        stream.WriteByte((byte)'L');
        Big(value);
    }

    public void Floats(IReadOnlyCollection<float> values)
    {
        Typed('d', values.Count);
        Span<byte> bytes = stackalloc byte[sizeof(float)];
        foreach (float value in values)
        {
            BinaryPrimitives.WriteSingleBigEndian(bytes, value);
            stream.Write(bytes);
        }
    }

    public void Integers(IReadOnlyCollection<int> values)
    {
        Typed('l', values.Count);
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        foreach (int value in values)
        {
            BinaryPrimitives.WriteInt32BigEndian(bytes, value);
            stream.Write(bytes);
        }
    }

    public void Longs(IReadOnlyCollection<long> values)
    {
        Typed('L', values.Count);
        foreach (long value in values)
        {
            Big(value);
        }
    }

    public void Bytes(IReadOnlyCollection<byte> values)
    {
        Typed('U', values.Count);
        stream.Write([.. values]);
    }

    private void Typed(char type, int length)
    {
        stream.Write([(byte)'[', (byte)'$', (byte)type, (byte)'#', (byte)'L']);
        Big(length);
    }

    private void Counted(string text)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(text);
        stream.WriteByte((byte)'L');
        Big(bytes.Length);
        stream.Write(bytes);
    }

    private void Big(long value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, value);
        stream.Write(bytes);
    }
}
