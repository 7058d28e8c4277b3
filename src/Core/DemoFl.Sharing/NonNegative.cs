using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using DemoFl.Sharing.Registers;

namespace DemoFl.Sharing;

/// <summary>Keeps the mean of non-negative tensors non-negative: a negative variance would turn a model's output into NaN.</summary>
internal static class NonNegative
{
    /// <summary>Whether none of these finite values is below zero.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static bool All(ReadOnlySpan<float> values)
    {
        var registers = MemoryMarshal.Cast<float, Vector<float>>(values);
        foreach (var register in registers)
        {
            if (Vector.LessThanAny(register, Vector<float>.Zero))
            {
                return false;
            }
        }

        return !values[(registers.Length * Vector<float>.Count)..].ContainsAnyExceptInRange(0, float.MaxValue);
    }

    /// <summary>Rounds an encoded update up wherever rounding down would take a positive value past zero.</summary>
    /// <param name="before">W_t.</param>
    /// <param name="scale">Units for a change of 1.</param>
    /// <param name="words">The encoded update.</param>
    /// <param name="offset">The word of the first value.</param>
    public static void Keep(ReadOnlySpan<float> before, double scale, RingVector words, int offset)
    {
        int done = 0;
        if (FixedPoint.FitsBlocks(words.Ring))
        {
            var bytes = words.Bytes[(offset * words.WordSize)..];
            done = Vector256.IsHardwareAccelerated
                ? Keep<Doubles256>(before, scale, words.Ring, bytes)
                : Keep<Doubles128>(before, scale, words.Ring, bytes);
        }

        for (int i = done; i < before.Length; i++)
        {
            if (before[i] > 0 && words.SignedAt(offset + i) is var units && units < -before[i] * scale)
            {
                words.SetAt(offset + i, units + 1);
            }
        }
    }

    /// <summary>The same for as many values as fill whole registers, whose number it returns.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static int Keep<T>(ReadOnlySpan<float> before, double scale, RingWidth ring, Span<byte> words)
        where T : struct, IDoubles<T>
    {
        int count = before.Length - (before.Length % T.Count);
        ref float values = ref MemoryMarshal.GetReference(before);
        ref byte target = ref MemoryMarshal.GetReference(words[..((int)ring / 8 * count)]);

        // Words are read as in BlockDecoder, and written as in BlockQuantiser.
        var readBias = T.Create((1L << 52) + (1L << ((int)ring - 1)));
        var writeBias = T.Create(3L << 51);
        var zero = default(T);
        var scales = T.Create(-scale);
        for (nuint at = 0; at < (nuint)count; at += (nuint)T.Count)
        {
            var value = T.Load(ref values, at);
            var units = (T.LoadWords(ring, ref target, at) ^ readBias) - readBias;
            var raise = T.IncrementIfLess(zero, zero, value) * T.IncrementIfLess(zero, units, value * scales);
            (units + raise + writeBias).StoreWords(ring, ref target, at);
        }

        return count;
    }
}
