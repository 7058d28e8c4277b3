using System.Collections.Immutable;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Learning;

/// <summary>How far vectors are from a point. Each sum of squares is made number by number, in their order, because in another the last bits would differ; so several vectors' sums are made side by side.</summary>
internal static class Distances
{
    private const int Together = 8;

    /// <summary>Numbers of each vector at once: their squares stay in a processor's nearest cache.</summary>
    private const int Piece = 64;

    /// <summary>Each vector's, on all processors.</summary>
    /// <param name="vectors">As long as the point.</param>
    /// <param name="point">The point.</param>
    /// <param name="distances">Takes them.</param>
    public static void Measure<T>(ImmutableArray<T>[] vectors, double[] point, double[] distances)
        where T : unmanaged, IBinaryInteger<T> =>
        Parallel.For(0, (vectors.Length + Together - 1) / Together, group => Measure(vectors, group * Together, point, distances));

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Measure<T>(ImmutableArray<T>[] vectors, int first, ReadOnlySpan<double> point, Span<double> distances)
        where T : unmanaged, IBinaryInteger<T>
    {
        Span<double> squares = stackalloc double[Together * Piece], sums = stackalloc double[Together];
        sums.Clear();
        for (int from = 0; from < point.Length; from += Piece)
        {
            var piece = point.Slice(from, Math.Min(Piece, point.Length - from));
            for (int i = 0; i < Together; i++)
            {
                // Where there are fewer, the last one's is made again.
                Square(vectors[Math.Min(first + i, vectors.Length - 1)].AsSpan().Slice(from, piece.Length), piece, squares.Slice(i * Piece, Piece));
            }

            Add(squares, piece.Length, sums);
        }

        for (int i = 0; i < Together && first + i < distances.Length; i++)
        {
            distances[first + i] = Math.Sqrt(sums[i]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Square<T>(ReadOnlySpan<T> vector, ReadOnlySpan<double> point, Span<double> squares)
        where T : unmanaged, IBinaryInteger<T>
    {
        var several = NumberLanes.Eights(vector);
        var centre = MemoryMarshal.Cast<double, Vector512<double>>(point);
        var to = MemoryMarshal.Cast<double, Vector512<double>>(squares);
        for (int i = 0; i < several.Length; i++)
        {
            var apart = NumberLanes.ToDoubles(in several[i]) - centre[i];
            to[i] = apart * apart;
        }

        for (int i = several.Length * Vector512<double>.Count; i < vector.Length; i++)
        {
            double apart = double.CreateTruncating(vector[i]) - point[i];
            squares[i] = apart * apart;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Add(ReadOnlySpan<double> squares, int length, Span<double> sums)
    {
        var (a, b, c, d) = (sums[0], sums[1], sums[2], sums[3]);
        var (e, f, g, h) = (sums[4], sums[5], sums[6], sums[7]);
        for (int i = 0; i < length; i++)
        {
            var at = squares.Slice(i, ((Together - 1) * Piece) + 1);
            (a, b, c, d) = (a + at[0], b + at[Piece], c + at[2 * Piece], d + at[3 * Piece]);
            (e, f, g, h) = (e + at[4 * Piece], f + at[5 * Piece], g + at[6 * Piece], h + at[7 * Piece]);
        }

        (sums[0], sums[1], sums[2], sums[3]) = (a, b, c, d);
        (sums[4], sums[5], sums[6], sums[7]) = (e, f, g, h);
    }
}
