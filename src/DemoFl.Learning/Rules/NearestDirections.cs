using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Learning;

/// <summary>
/// The rule of LearningChain by which false vectors stay out: those count that point most where all directions together point. It withstands what points anywhere; many who send one and the same
/// vector defeat it.
/// </summary>
internal static class NearestDirections
{
    /// <summary>A direction's length. With those of all holders it stays in 64 bits, squared as well.</summary>
    private const double Unit = 1 << 22;

    /// <summary>Which vectors count, in their order.</summary>
    /// <param name="vectors">Of one length.</param>
    /// <param name="count">So many do.</param>
    public static int[] Choose(ImmutableArray<long>[] vectors, int count)
    {
        int length = vectors[0].Length;
        double[] factors = new double[vectors.Length];
        long[] likeness = new long[vectors.Length], all = Zeros();
        Lock adding = new();

        // Each thread adds up some, as soon as it knows their lengths: they are in its cache then.
        Parallel.For(0, factors.Length, Zeros, (v, _, own) =>
        {
            factors[v] = LengthOf(vectors[v].AsSpan()) is > 0 and var far ? Unit / far : 0;
            Add(vectors[v].AsSpan(), factors[v], own);
            return own;
        }, own =>
        {
            lock (adding)
            {
                for (int i = 0; i < length; i++)
                {
                    all[i] += own[i];
                }
            }

            ArrayPool<long>.Shared.Return(own);
        });
        Stretches.ForEach(length, (from, to) =>
        {
            for (int v = 0; v < likeness.Length; v++)
            {
                Interlocked.Add(ref likeness[v], ProductOf(vectors[v].AsSpan()[from..to], factors[v], all.AsSpan(from..to)));
            }
        });
        ArrayPool<long>.Shared.Return(all);
        return [.. Enumerable.Range(0, vectors.Length).OrderByDescending(v => likeness[v]).ThenBy(v => v).Take(count).Order()];

        long[] Zeros()
        {
            long[] zeros = ArrayPool<long>.Shared.Rent(length);
            zeros.AsSpan(0, length).Clear();
            return zeros;
        }
    }

    /// <summary>Always added up in the same order, whatever the processor.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static double LengthOf(ReadOnlySpan<long> vector)
    {
        var several = MemoryMarshal.Cast<long, Vector512<long>>(vector);
        Vector512<double> a = default, b = default, c = default, d = default;
        int i = 0;
        for (; i + 3 < several.Length; i += 4)
        {
            a = NumberLanes.PlusSquare(a, NumberLanes.ToDoubles(NumberLanes.WithPrefetch(several[i])));
            b = NumberLanes.PlusSquare(b, NumberLanes.ToDoubles(NumberLanes.WithPrefetch(several[i + 1])));
            c = NumberLanes.PlusSquare(c, NumberLanes.ToDoubles(NumberLanes.WithPrefetch(several[i + 2])));
            d = NumberLanes.PlusSquare(d, NumberLanes.ToDoubles(NumberLanes.WithPrefetch(several[i + 3])));
        }

        Span<double> sums = stackalloc double[Vector512<double>.Count];
        (a + b + (c + d)).CopyTo(sums);
        double sum = 0;
        foreach (double part in sums)
        {
            sum += part;
        }

        foreach (long number in vector[(i * Vector512<long>.Count)..])
        {
            sum += (double)number * number;
        }

        return Math.Sqrt(sum);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Add(ReadOnlySpan<long> vector, double factor, Span<long> sum)
    {
        var several = MemoryMarshal.Cast<long, Vector512<long>>(vector);
        var sums = MemoryMarshal.Cast<long, Vector512<long>>(sum);
        for (int i = 0; i < several.Length; i++)
        {
            sums[i] += Direction(several[i], factor);
        }

        for (int i = several.Length * Vector512<long>.Count; i < vector.Length; i++)
        {
            sum[i] += Direction(vector[i], factor);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static long ProductOf(ReadOnlySpan<long> vector, double factor, ReadOnlySpan<long> all)
    {
        var several = MemoryMarshal.Cast<long, Vector512<long>>(vector);
        var others = MemoryMarshal.Cast<long, Vector512<long>>(all);
        var products = Vector512<long>.Zero;
        for (int i = 0; i < several.Length; i++)
        {
            products += Direction(NumberLanes.WithPrefetch(several[i]), factor) * others[i];
        }

        long product = Vector512.Sum(products);
        for (int i = several.Length * Vector512<long>.Count; i < vector.Length; i++)
        {
            product += Direction(vector[i], factor) * all[i];
        }

        return product;
    }

    private static long Direction(long value, double factor) => (long)Math.Round(value * factor);

    private static Vector512<long> Direction(Vector512<long> values, double factor) => NumberLanes.Rounded(NumberLanes.ToDoubles(values) * factor);
}
