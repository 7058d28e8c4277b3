using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Learning;

/// <summary>SIMD arithmetic for the <c>plain</c> aggregation mode, bit-identical to the scalar computation.</summary>
internal static class PlainDifferences
{
    /// <summary>
    /// Writes <paramref name="after"/> minus <paramref name="before"/>. Returns the index of the first non-finite difference, or -1.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int Subtract(ReadOnlySpan<float> after, ReadOnlySpan<float> before, Span<float> differences)
    {
        ReadOnlySpan<Vector<float>> ends = AsVectors(after),
            beginnings = AsVectors(before);
        var results = MemoryMarshal.Cast<float, Vector<float>>(differences);
        int done = 0;
        for (; done < results.Length && ends[done] - beginnings[done] is var packed && AreFinite(packed); done++)
        {
            results[done] = packed;
        }

        for (int i = done * Vector<float>.Count; i < differences.Length; i++)
        {
            differences[i] = after[i] - before[i];
            if (!float.IsFinite(differences[i]))
            {
                return i;
            }
        }

        return -1;
    }

    /// <summary>Adds weighted differences to the start of a sum. Returns false on a non-finite value, leaving the sum invalid.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static bool TryAdd(Span<double> sum, ReadOnlySpan<float> differences, double weight)
    {
        var packed = AsVectors(differences);
        var sums = MemoryMarshal.Cast<double, Vector<double>>(sum);
        int done = 0;
        for (; done < packed.Length && AreFinite(packed[done]); done++)
        {
            Vector.Widen(packed[done], out var first, out var second);
            sums[2 * done] += weight * first;
            sums[(2 * done) + 1] += weight * second;
        }

        for (int i = done * Vector<float>.Count; i < differences.Length; i++)
        {
            if (!float.IsFinite(differences[i]))
            {
                return false;
            }

            sum[i] += weight * differences[i];
        }

        return true;
    }

    /// <summary>The index of the first NaN or infinity, or -1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int IndexOfNonFinite(ReadOnlySpan<float> values)
    {
        var packed = AsVectors(values);
        int done = 0;
        while (done < packed.Length && AreFinite(packed[done]))
        {
            done++;
        }

        for (int i = done * Vector<float>.Count; i < values.Length; i++)
        {
            if (!float.IsFinite(values[i]))
            {
                return i;
            }
        }

        return -1;
    }

    private static ReadOnlySpan<Vector<float>> AsVectors(ReadOnlySpan<float> numbers) => MemoryMarshal.Cast<float, Vector<float>>(numbers);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool AreFinite(Vector<float> numbers) =>
        Vector.LessThanAll(Vector.Abs(numbers), new Vector<float>(float.PositiveInfinity));
}
