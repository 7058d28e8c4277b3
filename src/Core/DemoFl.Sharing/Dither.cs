using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Sharing;

/// <summary>
/// Uniform noise within half a float32 step of a value. A tiny update is a few steps large, so without it few combinations of the parties'
/// updates have the same weighted sum, and the sum reveals each of them.
/// </summary>
internal static class Dither
{
    /// <summary>Maps a signed 32-bit integer to [-1/2, 1/2].</summary>
    private const float Scale = 1f / (1L << 32);

    /// <summary>Draws the dither of each value. The step is the one towards zero, so zero has none and no value changes its sign.</summary>
    /// <param name="values">Finite values.</param>
    /// <param name="random">Supplies four bytes for each value.</param>
    /// <param name="dither">As long as <paramref name="values"/>.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Draw(ReadOnlySpan<float> values, IRoundingSource random, Span<float> dither)
    {
        random.Fill(MemoryMarshal.AsBytes(dither));
        var registers = MemoryMarshal.Cast<float, Vector<float>>(values);
        var results = MemoryMarshal.Cast<float, Vector<float>>(dither);
        for (int i = 0; i < registers.Length; i++)
        {
            var size = Vector.Abs(registers[i]);
            var below = Vector.AsVectorSingle(Vector.Max(Vector.AsVectorInt32(size) - Vector<int>.One, Vector<int>.Zero));
            results[i] = Vector.ConvertToSingle(Vector.AsVectorInt32(results[i])) * Scale * (size - below);
        }

        var bits = MemoryMarshal.Cast<float, int>(dither);
        for (int i = registers.Length * Vector<float>.Count; i < values.Length; i++)
        {
            float size = Math.Abs(values[i]);
            dither[i] = bits[i] * Scale * (size - Math.Max(MathF.BitDecrement(size), 0));
        }
    }
}
