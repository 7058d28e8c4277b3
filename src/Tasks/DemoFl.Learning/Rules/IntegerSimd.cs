using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace DemoFl.Learning;

/// <summary>SIMD primitives for integer vectors with magnitudes of at most 2^51.</summary>
internal static class IntegerSimd
{
    /// <summary>1.5 * 2^52. Adding it to a double leaves the rounded integer in the low bits of the significand.</summary>
    private const double RoundingBias = 3L << 51;

    /// <summary>The prefetch distance in cache lines.</summary>
    private const int LinesAhead = 4;

    /// <summary>
    /// Loads values during a sequential scan and prefetches ahead, because hardware prefetchers stop at page boundaries. A prefetch is only
    /// a hint, so its address may be out of bounds.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static unsafe T WithPrefetch<T>(in T numbers)
        where T : unmanaged
    {
        if (Sse.IsSupported)
        {
            Sse.Prefetch0((Vector512<long>*)Unsafe.AsPointer(in numbers) + LinesAhead);
        }

        return numbers;
    }

    /// <summary>Reinterprets the values as groups of eight, dropping the remainder.</summary>
    public static ReadOnlySpan<InlineArray8<T>> Eights<T>(ReadOnlySpan<T> numbers)
        where T : unmanaged => MemoryMarshal.Cast<T, InlineArray8<T>>(numbers);

    /// <summary>Loads eight 32- or 64-bit integers with prefetch and converts them to doubles.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<double> ToDoubles<T>(in InlineArray8<T> numbers)
        where T : unmanaged
    {
        ref var eight = ref Unsafe.AsRef(in numbers);
        if (typeof(T) == typeof(int))
        {
            var narrow = WithPrefetch(in Unsafe.As<InlineArray8<T>, Vector256<int>>(ref eight));
            return ToDoubles(Vector512.WidenLower(narrow.ToVector512Unsafe()));
        }

        var wide = WithPrefetch(in Unsafe.As<InlineArray8<T>, Vector512<long>>(ref eight));
        return ToDoubles(wide);
    }

    /// <summary>Loads a register from an offset, zero-padded past the end.</summary>
    public static Vector<long> At(ReadOnlySpan<long> numbers, int coordinate)
    {
        if (coordinate + Vector<long>.Count <= numbers.Length)
        {
            return new Vector<long>(numbers[coordinate..]);
        }

        Span<long> last = stackalloc long[Vector<long>.Count];
        last.Clear();
        numbers[coordinate..].CopyTo(last);
        return new Vector<long>(last);
    }

    /// <summary>Stores a register at an offset, truncated at the end.</summary>
    public static void Put(Vector<long> values, Span<long> numbers, int coordinate)
    {
        for (int i = 0; i < Vector<long>.Count && coordinate + i < numbers.Length; i++)
        {
            numbers[coordinate + i] = values[i];
        }
    }

    /// <summary>Adds slices of the selected vectors to a sum, eight vectors per pass to save loads and stores of the sum.</summary>
    /// <param name="vectors">The vectors.</param>
    /// <param name="chosen">The indices of the selected vectors.</param>
    /// <param name="from">The offset of the slice.</param>
    /// <param name="sum">The accumulator, whose length is that of the slice.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public static void Add(ImmutableArray<long>[] vectors, ReadOnlySpan<int> chosen, int from, Span<long> sum)
    {
        var sums = MemoryMarshal.Cast<long, Vector512<long>>(sum);
        int next = 0,
            length = sum.Length;
        for (; next + 7 < chosen.Length; next += 8)
        {
            ReadOnlySpan<Vector512<long>> a = SliceOf(chosen[next]),
                b = SliceOf(chosen[next + 1]),
                c = SliceOf(chosen[next + 2]),
                d = SliceOf(chosen[next + 3]);
            ReadOnlySpan<Vector512<long>> e = SliceOf(chosen[next + 4]),
                f = SliceOf(chosen[next + 5]),
                g = SliceOf(chosen[next + 6]),
                h = SliceOf(chosen[next + 7]);
            for (int i = 0; i < sums.Length; i++)
            {
                // Adding in pairs keeps the chain of dependent additions short.
                var ab = WithPrefetch(a[i]) + WithPrefetch(b[i]);
                var cd = WithPrefetch(c[i]) + WithPrefetch(d[i]);
                var ef = WithPrefetch(e[i]) + WithPrefetch(f[i]);
                var gh = WithPrefetch(g[i]) + WithPrefetch(h[i]);
                sums[i] += ab + cd + (ef + gh);
            }
        }

        for (; next < chosen.Length; next++)
        {
            var a = SliceOf(chosen[next]);
            for (int i = 0; i < sums.Length; i++)
            {
                sums[i] += WithPrefetch(a[i]);
            }
        }

        for (int i = sums.Length * Vector512<long>.Count; i < sum.Length; i++)
        {
            foreach (int vector in chosen)
            {
                sum[i] += vectors[vector][from + i];
            }
        }

        ReadOnlySpan<Vector512<long>> SliceOf(int vector) =>
            MemoryMarshal.Cast<long, Vector512<long>>(vectors[vector].AsSpan().Slice(from, length));
    }

    /// <summary>Converts integers to doubles without the conversion instruction that some processors lack.</summary>
    public static Vector512<double> ToDoubles(Vector512<long> values) =>
        (values + Vector512.Create(RoundingBias).AsInt64()).AsDouble() - Vector512.Create(RoundingBias);

    /// <summary>Adds squares by fused multiply-add, so that rounding is the same on any processor.</summary>
    public static Vector512<double> PlusSquare(Vector512<double> sums, Vector512<double> numbers) =>
        Vector512.FusedMultiplyAdd(numbers, numbers, sums);

    /// <summary>Rounds to the nearest integers, like <see cref="Math.Round(double)"/>.</summary>
    public static Vector512<long> Rounded(Vector512<double> values) =>
        (values + Vector512.Create(RoundingBias)).AsInt64() - Vector512.Create(RoundingBias).AsInt64();
}
