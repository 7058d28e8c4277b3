using System.Collections.Immutable;
using DemoFl.Coordinator.Vectors;

namespace DemoFl.Coordinator.Tests;

/// <summary>Vectors as parties upload them.</summary>
internal static class Uploaded
{
    /// <summary>A complete vector in memory.</summary>
    public static ReceivedVector Received(ReadOnlySpan<byte> bytes, byte[] lanes)
    {
        var buffer = new MemoryBuffer(new byte[bytes.Length]);
        buffer.Append(bytes);
        return new ReceivedVector(buffer, lanes, default);
    }

    public static ImmutableArray<byte[]> RandomVectors(int seed, int count, int byteLength)
    {
        var random = new Random(seed);
        var vectors = new byte[count][];
        for (int i = 0; i < count; i++)
        {
            random.NextBytes(vectors[i] = new byte[byteLength]);
        }

        return [.. vectors];
    }
}
