using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace DemoFl.Learning;

/// <summary>Several numbers of a vector at once. Numbers are no further from 0 than 2^51.</summary>
internal static class NumberLanes
{
    /// <summary>2^52 and half of it: added to a number, the last bits of the double are the whole number's.</summary>
    private const double Whole = 3L << 51;

    /// <summary>How many lines of the cache before their use numbers are asked for.</summary>
    private const int LinesAhead = 4;

    /// <summary>The numbers, from a vector that is read through. What follows them is asked for meanwhile, since processors do not look beyond a page: a mere hint, which may point anywhere.</summary>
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

    /// <summary>The numbers in eights, without what is left over.</summary>
    public static ReadOnlySpan<InlineArray8<T>> Eights<T>(ReadOnlySpan<T> numbers)
        where T : unmanaged => MemoryMarshal.Cast<T, InlineArray8<T>>(numbers);

    /// <summary>Eight numbers of 32 or 64 bits, from a vector that is read through, as doubles.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector512<double> ToDoubles<T>(in InlineArray8<T> numbers)
        where T : unmanaged => ToDoubles(typeof(T) == typeof(int)
        ? Vector512.WidenLower(WithPrefetch(in Unsafe.As<InlineArray8<T>, Vector256<int>>(ref Unsafe.AsRef(in numbers))).ToVector512Unsafe())
        : WithPrefetch(in Unsafe.As<InlineArray8<T>, Vector512<long>>(ref Unsafe.AsRef(in numbers))));

    /// <summary>Those from a place on; zeros behind the end.</summary>
    public static Vector<long> At(ReadOnlySpan<long> numbers, int place)
    {
        if (place + Vector<long>.Count <= numbers.Length)
        {
            return new Vector<long>(numbers[place..]);
        }

        Span<long> last = stackalloc long[Vector<long>.Count];
        last.Clear();
        numbers[place..].CopyTo(last);
        return new Vector<long>(last);
    }

    /// <summary>Writes them there, as far as there is room.</summary>
    public static void Put(Vector<long> values, Span<long> numbers, int place)
    {
        for (int i = 0; i < Vector<long>.Count && place + i < numbers.Length; i++)
        {
            numbers[place + i] = values[i];
        }
    }

    /// <summary>Adds some vectors' numbers from a place on; eight at a time, so that the sum's are fetched an eighth as often.</summary>
    /// <param name="vectors">The vectors.</param>
    /// <param name="chosen">Which of them.</param>
    /// <param name="from">The place.</param>
    /// <param name="sum">Takes as many numbers as it has.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public static void Add(ImmutableArray<long>[] vectors, ReadOnlySpan<int> chosen, int from, Span<long> sum)
    {
        var sums = MemoryMarshal.Cast<long, Vector512<long>>(sum);
        int next = 0, length = sum.Length;
        for (; next + 7 < chosen.Length; next += 8)
        {
            ReadOnlySpan<Vector512<long>> a = Several(chosen[next]), b = Several(chosen[next + 1]), c = Several(chosen[next + 2]), d = Several(chosen[next + 3]);
            ReadOnlySpan<Vector512<long>> e = Several(chosen[next + 4]), f = Several(chosen[next + 5]), g = Several(chosen[next + 6]), h = Several(chosen[next + 7]);
            for (int i = 0; i < sums.Length; i++)
            {
                sums[i] += WithPrefetch(a[i]) + WithPrefetch(b[i]) + (WithPrefetch(c[i]) + WithPrefetch(d[i])) + (WithPrefetch(e[i]) + WithPrefetch(f[i]) + (WithPrefetch(g[i]) + WithPrefetch(h[i])));
            }
        }

        for (; next < chosen.Length; next++)
        {
            var a = Several(chosen[next]);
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

        ReadOnlySpan<Vector512<long>> Several(int vector) => MemoryMarshal.Cast<long, Vector512<long>>(vectors[vector].AsSpan().Slice(from, length));
    }

    /// <summary>The same numbers as doubles. Not every processor has an instruction for it.</summary>
    public static Vector512<double> ToDoubles(Vector512<long> values) =>
        (values + Vector512.Create(Whole).AsInt64()).AsDouble() - Vector512.Create(Whole);

    /// <summary>Likewise many.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    public static void ToDoubles(ReadOnlySpan<long> numbers, Span<double> to)
    {
        var several = MemoryMarshal.Cast<long, Vector512<long>>(numbers);
        var results = MemoryMarshal.Cast<double, Vector512<double>>(to);
        for (int i = 0; i < several.Length; i++)
        {
            results[i] = ToDoubles(several[i]);
        }

        for (int i = several.Length * Vector512<long>.Count; i < numbers.Length; i++)
        {
            to[i] = numbers[i];
        }
    }

    /// <summary>Adds squares to sums, rounded once on any processor.</summary>
    public static Vector512<double> PlusSquare(Vector512<double> sums, Vector512<double> numbers) => Vector512.FusedMultiplyAdd(numbers, numbers, sums);

    /// <summary>The nearest whole numbers, as <see cref="Math.Round(double)"/> finds them.</summary>
    public static Vector512<long> Rounded(Vector512<double> values) =>
        (values + Vector512.Create(Whole)).AsInt64() - Vector512.Create(Whole).AsInt64();
}
