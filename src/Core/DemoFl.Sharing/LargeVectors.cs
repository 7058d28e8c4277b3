using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Sharing;

/// <summary>The size from which vectors are streamed, mapped or encoded in place instead of copied.</summary>
internal static class LargeVectors
{
    /// <summary>The fewest values of a large vector: 16 MiB of float32.</summary>
    public const int MinLength = 1 << 22;

    /// <summary>Sixteen pieces on the wire, and a multiple of the AES block size.</summary>
    public const int ChunkBytes = 1023 * 1024;

    public const int ChunkValues = ChunkBytes / sizeof(float);

    public static bool IsLarge(long values) => values >= MinLength;

    /// <summary>
    /// Call before allocating a vector. If it is large, frees its dead predecessors, several of which the collector would tolerate.
    /// </summary>
    public static void Reclaim(int values)
    {
        if (IsLarge(values))
        {
            GC.Collect();
        }
    }

    /// <summary>The number of float32 values that cover so many bytes.</summary>
    public static int ValuesFor(long bytes) => checked((int)((bytes + sizeof(float) - 1) / sizeof(float)));

    /// <summary>A range of the bytes of values that may exceed 2 GiB, without copying.</summary>
    public static Memory<byte> BytesAt(this Memory<float> values, long offset, int length)
    {
        int firstValue = (int)(offset / sizeof(float));
        int skippedBytes = (int)(offset % sizeof(float));
        var covering = values[firstValue..ValuesFor(offset + length)];
        return new CastMemory<float, byte>(covering).Memory.Slice(skippedBytes, length);
    }

    /// <inheritdoc cref="BytesAt(Memory{float}, long, int)"/>
    public static ReadOnlyMemory<byte> BytesAt(this ReadOnlyMemory<float> values, long offset, int length) =>
        MemoryMarshal.AsMemory(values).BytesAt(offset, length);

    /// <summary>The error of a member that exposes contiguous bytes.</summary>
    public static InvalidOperationException NotContiguous(long bytes, [CallerMemberName] string member = "") =>
        new($"{member} cannot hold {bytes} bytes. Use Chunks instead.");
}
