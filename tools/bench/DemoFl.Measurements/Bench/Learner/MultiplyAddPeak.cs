using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Measurements.Bench.Learner;

/// <summary>What one core can do at most: multiply-adds at the widest vectors that touch no memory and do not wait for each other.</summary>
internal static class MultiplyAddPeak
{
    /// <summary>Sums that grow side by side. Ten would hide five cycles of latency at two a cycle; with two factors, sixteen registers hold them.</summary>
    private const int Sums = 12;

    private static int Lanes => Vector512.IsHardwareAccelerated ? Vector512<float>.Count : Vector256<float>.Count;

    /// <summary>Does so many floating-point operations, a multiply-add being two, and a few more to make the last turn whole.</summary>
    /// <exception cref="InvalidOperationException">The sums are not what they must be.</exception>
    public static void Run(double operations)
    {
        var steps = (long)Math.Ceiling(operations / (2.0 * Sums * Lanes));

        // x = x / 2 + 1 stays at 2: no number gets large, small or odd on the way.
        var sum = Vector512.IsHardwareAccelerated ? Run512(steps, 0.5f, 1) : Run256(steps, 0.5f, 1);
        if (sum != 2 * Sums * Lanes) throw new InvalidOperationException($"The sums come to {sum}.");
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static float Run512(long steps, float factor, float summand)
    {
        var (x, y) = (Vector512.Create(factor), Vector512.Create(summand));
        Vector512<float> a = y + y, b = a, c = a, d = a, e = a, f = a, g = a, h = a, i = a, j = a, k = a, l = a;
        for (; steps > 0; steps--)
        {
            a = Vector512.FusedMultiplyAdd(a, x, y);
            b = Vector512.FusedMultiplyAdd(b, x, y);
            c = Vector512.FusedMultiplyAdd(c, x, y);
            d = Vector512.FusedMultiplyAdd(d, x, y);
            e = Vector512.FusedMultiplyAdd(e, x, y);
            f = Vector512.FusedMultiplyAdd(f, x, y);
            g = Vector512.FusedMultiplyAdd(g, x, y);
            h = Vector512.FusedMultiplyAdd(h, x, y);
            i = Vector512.FusedMultiplyAdd(i, x, y);
            j = Vector512.FusedMultiplyAdd(j, x, y);
            k = Vector512.FusedMultiplyAdd(k, x, y);
            l = Vector512.FusedMultiplyAdd(l, x, y);
        }

        return Vector512.Sum(a + b + c + d + e + f + g + h + i + j + k + l);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static float Run256(long steps, float factor, float summand)
    {
        var (x, y) = (Vector256.Create(factor), Vector256.Create(summand));
        Vector256<float> a = y + y, b = a, c = a, d = a, e = a, f = a, g = a, h = a, i = a, j = a, k = a, l = a;
        for (; steps > 0; steps--)
        {
            a = Vector256.FusedMultiplyAdd(a, x, y);
            b = Vector256.FusedMultiplyAdd(b, x, y);
            c = Vector256.FusedMultiplyAdd(c, x, y);
            d = Vector256.FusedMultiplyAdd(d, x, y);
            e = Vector256.FusedMultiplyAdd(e, x, y);
            f = Vector256.FusedMultiplyAdd(f, x, y);
            g = Vector256.FusedMultiplyAdd(g, x, y);
            h = Vector256.FusedMultiplyAdd(h, x, y);
            i = Vector256.FusedMultiplyAdd(i, x, y);
            j = Vector256.FusedMultiplyAdd(j, x, y);
            k = Vector256.FusedMultiplyAdd(k, x, y);
            l = Vector256.FusedMultiplyAdd(l, x, y);
        }

        return Vector256.Sum(a + b + c + d + e + f + g + h + i + j + k + l);
    }
}
