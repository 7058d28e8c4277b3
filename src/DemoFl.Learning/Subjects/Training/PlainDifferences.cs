using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Learning;

/// <summary>The arithmetic of the layout <c>plain</c>, several numbers at a time; bit for bit what one at a time gives.</summary>
internal static class PlainDifferences
{
    /// <summary>Writes <paramref name="after"/> less <paramref name="before"/>, and gives the place of the first difference that is not finite, or -1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int Subtract(ReadOnlySpan<float> after, ReadOnlySpan<float> before, Span<float> differences)
    {
        ReadOnlySpan<Vector<float>> ends = Several(after), beginnings = Several(before);
        var results = MemoryMarshal.Cast<float, Vector<float>>(differences);
        int done = 0;
        for (; done < results.Length && ends[done] - beginnings[done] is var several && AreFinite(several); done++)
        {
            results[done] = several;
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

    /// <summary>Adds weighted differences to the front of a sum; false where one is not finite, and the sum is of no use then.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static bool TryAdd(Span<double> sum, ReadOnlySpan<float> differences, double weight)
    {
        var several = Several(differences);
        var sums = MemoryMarshal.Cast<double, Vector<double>>(sum);
        int done = 0;
        for (; done < several.Length && AreFinite(several[done]); done++)
        {
            Vector.Widen(several[done], out var first, out var second);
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

    private static ReadOnlySpan<Vector<float>> Several(ReadOnlySpan<float> numbers) => MemoryMarshal.Cast<float, Vector<float>>(numbers);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool AreFinite(Vector<float> numbers) => Vector.LessThanAll(Vector.Abs(numbers), new Vector<float>(float.PositiveInfinity));
}
