using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Learning;

/// <summary>
/// LearningChain's l-nearest rule: selects the vectors with the highest cosine similarity to the sum of all normalised vectors. It
/// tolerates random directions, but many colluding parties that send the same vector defeat it.
/// </summary>
internal static class NearestDirections
{
    /// <summary>The fixed-point norm of a direction. Dot products with the sum over all parties fit 64 bits.</summary>
    private const double Unit = 1 << 22;

    /// <summary>Returns the indices of the selected vectors, ascending.</summary>
    /// <param name="vectors">Vectors of equal length.</param>
    /// <param name="count">The number of vectors to select.</param>
    public static int[] Choose(ImmutableArray<long>[] vectors, int count)
    {
        int length = vectors[0].Length;
        double[] factors = new double[vectors.Length];
        long[] similarity = new long[vectors.Length],
            all = Zeros();
        Lock adding = new();

        // Each thread accumulates a vector right after computing its norm, while it is still in cache.
        Parallel.For(
            0,
            factors.Length,
            Zeros,
            (v, _, own) =>
            {
                factors[v] = NormOf(vectors[v].AsSpan()) is > 0 and var norm ? Unit / norm : 0;
                Add(vectors[v].AsSpan(), factors[v], own);
                return own;
            },
            own =>
            {
                lock (adding)
                {
                    for (int i = 0; i < length; i++)
                    {
                        all[i] += own[i];
                    }
                }

                ArrayPool<long>.Shared.Return(own);
            }
        );
        ParallelChunks.ForEach(length, (from, to) =>
        {
            for (int v = 0; v < similarity.Length; v++)
            {
                long product = ProductOf(vectors[v].AsSpan()[from..to], factors[v], all.AsSpan(from..to));
                Interlocked.Add(ref similarity[v], product);
            }
        });
        ArrayPool<long>.Shared.Return(all);
        var ranked = Enumerable.Range(0, vectors.Length).OrderByDescending(v => similarity[v]).ThenBy(v => v);
        return [.. ranked.Take(count).Order()];

        long[] Zeros()
        {
            long[] zeros = ArrayPool<long>.Shared.Rent(length);
            zeros.AsSpan(0, length).Clear();
            return zeros;
        }
    }

    /// <summary>The L2 norm, summed in the same order on every processor.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static double NormOf(ReadOnlySpan<long> vector)
    {
        var packed = MemoryMarshal.Cast<long, Vector512<long>>(vector);
        Vector512<double> a = default,
            b = default,
            c = default,
            d = default;
        int i = 0;
        for (; i + 3 < packed.Length; i += 4)
        {
            a = IntegerSimd.PlusSquare(a, IntegerSimd.ToDoubles(IntegerSimd.WithPrefetch(packed[i])));
            b = IntegerSimd.PlusSquare(b, IntegerSimd.ToDoubles(IntegerSimd.WithPrefetch(packed[i + 1])));
            c = IntegerSimd.PlusSquare(c, IntegerSimd.ToDoubles(IntegerSimd.WithPrefetch(packed[i + 2])));
            d = IntegerSimd.PlusSquare(d, IntegerSimd.ToDoubles(IntegerSimd.WithPrefetch(packed[i + 3])));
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
        var packed = MemoryMarshal.Cast<long, Vector512<long>>(vector);
        var sums = MemoryMarshal.Cast<long, Vector512<long>>(sum);
        for (int i = 0; i < packed.Length; i++)
        {
            sums[i] += Direction(packed[i], factor);
        }

        for (int i = packed.Length * Vector512<long>.Count; i < vector.Length; i++)
        {
            sum[i] += Direction(vector[i], factor);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static long ProductOf(ReadOnlySpan<long> vector, double factor, ReadOnlySpan<long> all)
    {
        var packed = MemoryMarshal.Cast<long, Vector512<long>>(vector);
        var others = MemoryMarshal.Cast<long, Vector512<long>>(all);
        var products = Vector512<long>.Zero;
        for (int i = 0; i < packed.Length; i++)
        {
            products += Direction(IntegerSimd.WithPrefetch(packed[i]), factor) * others[i];
        }

        long product = Vector512.Sum(products);
        for (int i = packed.Length * Vector512<long>.Count; i < vector.Length; i++)
        {
            product += Direction(vector[i], factor) * all[i];
        }

        return product;
    }

    private static long Direction(long value, double factor) => (long)Math.Round(value * factor);

    private static Vector512<long> Direction(Vector512<long> values, double factor) =>
        IntegerSimd.Rounded(IntegerSimd.ToDoubles(values) * factor);
}
