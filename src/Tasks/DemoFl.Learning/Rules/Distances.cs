using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Learning;

/// <summary>
/// Euclidean distances from vectors to a point. Each sum of squares is accumulated in coordinate order for bit-identical results, so the
/// parallelism is across vectors.
/// </summary>
internal static class Distances
{
    private const int GroupSize = 8;

    /// <summary>Coordinates per block, chosen so that their squares fit the L1 cache.</summary>
    private const int BlockLength = 64;

    /// <summary>Computes every vector's distance in parallel.</summary>
    /// <param name="vectors">Vectors of the point's length.</param>
    /// <param name="point">The point.</param>
    /// <param name="distances">Receives the distances.</param>
    public static void Measure<T>(ImmutableArray<T>[] vectors, double[] point, double[] distances)
        where T : unmanaged, IBinaryInteger<T> =>
        Parallel.For(0, (vectors.Length + GroupSize - 1) / GroupSize, group => Measure(vectors, group * GroupSize, point, distances));

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Measure<T>(ImmutableArray<T>[] vectors, int first, ReadOnlySpan<double> point, Span<double> distances)
        where T : unmanaged, IBinaryInteger<T>
    {
        Span<double> squares = stackalloc double[GroupSize * BlockLength],
            sums = stackalloc double[GroupSize];
        sums.Clear();
        for (int from = 0; from < point.Length; from += BlockLength)
        {
            var block = point.Slice(from, Math.Min(BlockLength, point.Length - from));
            for (int i = 0; i < GroupSize; i++)
            {
                // An incomplete group is padded with the last vector.
                Square(
                    vectors[Math.Min(first + i, vectors.Length - 1)].AsSpan().Slice(from, block.Length),
                    block,
                    squares.Slice(i * BlockLength, BlockLength)
                );
            }

            Add(squares, block.Length, sums);
        }

        for (int i = 0; i < GroupSize && first + i < distances.Length; i++)
        {
            distances[first + i] = Math.Sqrt(sums[i]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Square<T>(ReadOnlySpan<T> vector, ReadOnlySpan<double> point, Span<double> squares)
        where T : unmanaged, IBinaryInteger<T>
    {
        var packed = IntegerSimd.Eights(vector);
        var centre = MemoryMarshal.Cast<double, Vector512<double>>(point);
        var to = MemoryMarshal.Cast<double, Vector512<double>>(squares);
        for (int i = 0; i < packed.Length; i++)
        {
            var difference = IntegerSimd.ToDoubles(in packed[i]) - centre[i];
            to[i] = difference * difference;
        }

        for (int i = packed.Length * Vector512<double>.Count; i < vector.Length; i++)
        {
            double difference = double.CreateTruncating(vector[i]) - point[i];
            squares[i] = difference * difference;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Add(ReadOnlySpan<double> squares, int length, Span<double> sums)
    {
        double a = sums[0];
        double b = sums[1];
        double c = sums[2];
        double d = sums[3];
        double e = sums[4];
        double f = sums[5];
        double g = sums[6];
        double h = sums[7];
        for (int i = 0; i < length; i++)
        {
            var at = squares.Slice(i, ((GroupSize - 1) * BlockLength) + 1);
            a += at[0];
            b += at[BlockLength];
            c += at[2 * BlockLength];
            d += at[3 * BlockLength];
            e += at[4 * BlockLength];
            f += at[5 * BlockLength];
            g += at[6 * BlockLength];
            h += at[7 * BlockLength];
        }

        sums[0] = a;
        sums[1] = b;
        sums[2] = c;
        sums[3] = d;
        sums[4] = e;
        sums[5] = f;
        sums[6] = g;
        sums[7] = h;
    }
}
