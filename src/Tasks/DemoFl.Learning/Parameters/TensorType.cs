using System.Buffers.Binary;
using System.Runtime.InteropServices;

namespace DemoFl.Learning;

/// <summary>A safetensors element type that can be read as float32.</summary>
/// <param name="Size">Bytes per value.</param>
/// <param name="Read">Converts the little-endian value at the start of a span.</param>
internal sealed record TensorType(int Size, Func<ReadOnlySpan<byte>, float> Read)
{
    private static readonly TensorType Float32 = new(4, BinaryPrimitives.ReadSingleLittleEndian);

    public bool IsFloat32 => ReferenceEquals(this, Float32);

    /// <summary>The type of a <c>dtype</c>, or null if it is not supported.</summary>
    public static TensorType? Named(string? dtype) =>
        dtype switch
        {
            "F32" => Float32,
            "F64" => new(8, bytes => (float)BinaryPrimitives.ReadDoubleLittleEndian(bytes)),
            "F16" => new(2, bytes => (float)BinaryPrimitives.ReadHalfLittleEndian(bytes)),
            "BF16" => new(2, bytes => BitConverter.Int32BitsToSingle(BinaryPrimitives.ReadUInt16LittleEndian(bytes) << 16)),
            "I64" => new(8, bytes => BinaryPrimitives.ReadInt64LittleEndian(bytes)),
            "I32" => new(4, bytes => BinaryPrimitives.ReadInt32LittleEndian(bytes)),
            "I16" => new(2, bytes => BinaryPrimitives.ReadInt16LittleEndian(bytes)),
            "I8" => new(1, bytes => (sbyte)bytes[0]),
            "U64" => new(8, bytes => BinaryPrimitives.ReadUInt64LittleEndian(bytes)),
            "U32" => new(4, bytes => BinaryPrimitives.ReadUInt32LittleEndian(bytes)),
            "U16" => new(2, bytes => BinaryPrimitives.ReadUInt16LittleEndian(bytes)),
            "U8" or "BOOL" => new(1, bytes => bytes[0]),
            _ => null,
        };

    /// <summary>Fills <paramref name="values"/> from a stream; returns the number of bytes read, which is short at its end.</summary>
    public int Fill(Stream stream, Span<float> values)
    {
        bool converts = !IsFloat32;
        Span<byte> bytes = converts ? new byte[values.Length * Size] : MemoryMarshal.AsBytes(values);
        int read = stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
        for (int i = 0; converts && i < values.Length; i++)
        {
            values[i] = Read(bytes[(i * Size)..]);
        }

        return read;
    }
}
