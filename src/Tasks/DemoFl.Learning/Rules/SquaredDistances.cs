using System.Buffers;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Learning;

/// <summary>
/// Pairwise squared Euclidean distances. For bit-identical results on any processor, the summation order is fixed: by coordinate within
/// each segment of the vectors, then by segment.
/// </summary>
internal sealed class SquaredDistances
{
    /// <summary>
    /// The register tile: Width vectors, one per lane, against Together others. The accumulators fill half the registers.
    /// </summary>
    private const int Width = 16,
        Together = 4;

    /// <summary>Coordinates per block, chosen so that a group's block fits the L1 cache.</summary>
    private const int BlockLength = 128;

    /// <summary>
    /// The minimum length and maximum count of segments. Each segment has its own sums, which take no more memory than its input.
    /// </summary>
    private const int MinSegment = 1 << 12,
        MaxSegments = 8;

    private readonly int _count,
        _groups;

    /// <summary>Squared distances, indexed by [group][vector][vector within the group].</summary>
    private readonly double[] _sums;

    private SquaredDistances(int count)
    {
        _count = count;
        _groups = (count + Width - 1) / Width;
        _sums = new double[_groups * _groups * Width * Width];
    }

    /// <summary>The squared distance between two vectors, by index.</summary>
    public double this[int one, int other] =>
        _sums[SumOffset(Math.Min(one, other) / Width, Math.Max(one, other)) + (Math.Min(one, other) % Width)];

    /// <summary>Computes all pairwise squared distances in parallel.</summary>
    /// <param name="vectors">Vectors of equal length.</param>
    public static SquaredDistances Between(ImmutableArray<long>[] vectors)
    {
        long length = vectors[0].Length;
        var segments = new SquaredDistances[Math.Clamp(length / Math.Max(MinSegment, vectors.Length), 1, MaxSegments)];
        Parallel.For(0, segments.Length, segment =>
        {
            segments[segment] = new SquaredDistances(vectors.Length);
            int from = (int)(length * segment / segments.Length);
            int to = (int)(length * (segment + 1) / segments.Length);
            segments[segment].Add(vectors, from, to);
        });
        foreach (var segment in segments[1..])
        {
            for (int i = 0; i < segment._sums.Length; i++)
            {
                segments[0]._sums[i] += segment._sums[i];
            }
        }

        return segments[0];
    }

    private int SumOffset(int group, int vector) => ((group * _groups * Width) + vector) * Width;

    private void Add(ImmutableArray<long>[] vectors, int from, int to)
    {
        double[] rows = ArrayPool<double>.Shared.Rent(_groups * BlockLength * Width);
        for (; from < to; from += BlockLength)
        {
            int length = Math.Min(BlockLength, to - from);
            for (int vector = 0; vector < _count; vector += Vector512<long>.Count)
            {
                Put(vectors, vector, from, rows.AsSpan(RowOffset(vector)), length);
            }

            for (int group = 0; group < _groups; group++)
            {
                // Distances for the padding after the last vector are never read.
                for (int one = group * Width; one < _count; one += Together)
                {
                    AddSquares(
                        rows.AsSpan(group * BlockLength * Width),
                        rows.AsSpan(RowOffset(one)),
                        length,
                        _sums.AsSpan(SumOffset(group, one), Together * Width)
                    );
                }
            }
        }

        ArrayPool<double>.Shared.Return(rows);

        static int RowOffset(int vector) => (vector / Width * BlockLength * Width) + (vector % Width);
    }

    /// <summary>Interleaves one vector per SIMD lane, padding with the last vector.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void Put(ImmutableArray<long>[] vectors, int first, int from, Span<double> rows, int length)
    {
        ReadOnlySpan<long> a = Of(0),
            b = Of(1),
            c = Of(2),
            d = Of(3),
            e = Of(4),
            f = Of(5),
            g = Of(6),
            h = Of(7);
        for (int i = 0; i < length; i++)
        {
            var lower = Vector256.Create(a[i], b[i], c[i], d[i]);
            var upper = Vector256.Create(e[i], f[i], g[i], h[i]);
            var coordinate = Vector512.Create(lower, upper);
            IntegerSimd.ToDoubles(coordinate).CopyTo(rows[(i * Width)..]);
        }

        ReadOnlySpan<long> Of(int next)
        {
            int vector = Math.Min(first + next, vectors.Length - 1);
            return vectors[vector].AsSpan().Slice(from, length);
        }
    }

    /// <summary>Accumulates the squared differences between a group's vectors and four others.</summary>
    /// <param name="group">The group's values, one row per coordinate.</param>
    /// <param name="others">The other vectors' values, interleaved the same way.</param>
    /// <param name="length">The number of rows.</param>
    /// <param name="sums">The accumulators, consecutive for each of the other vectors.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    private static void AddSquares(ReadOnlySpan<double> group, ReadOnlySpan<double> others, int length, Span<double> sums)
    {
        var to = MemoryMarshal.Cast<double, Vector512<double>>(sums);
        var a = to[0];
        var b = to[1];
        var c = to[2];
        var d = to[3];
        var e = to[4];
        var f = to[5];
        var g = to[6];
        var h = to[7];

        // References avoid a bounds check in every iteration.
        ref double row = ref MemoryMarshal.GetReference(group),
            other = ref MemoryMarshal.GetReference(others);
        for (int i = 0; i < length; i++)
        {
            Vector512<double> x = Vector512.LoadUnsafe(ref row),
                y = Vector512.LoadUnsafe(ref row, (nuint)Vector512<double>.Count);
            Vector512<double> first = Vector512.Create(other),
                second = Vector512.Create(Unsafe.Add(ref other, 1));
            Vector512<double> third = Vector512.Create(Unsafe.Add(ref other, 2)),
                fourth = Vector512.Create(Unsafe.Add(ref other, 3));
            a = IntegerSimd.PlusSquare(a, x - first);
            b = IntegerSimd.PlusSquare(b, y - first);
            c = IntegerSimd.PlusSquare(c, x - second);
            d = IntegerSimd.PlusSquare(d, y - second);
            e = IntegerSimd.PlusSquare(e, x - third);
            f = IntegerSimd.PlusSquare(f, y - third);
            g = IntegerSimd.PlusSquare(g, x - fourth);
            h = IntegerSimd.PlusSquare(h, y - fourth);
            row = ref Unsafe.Add(ref row, Width);
            other = ref Unsafe.Add(ref other, Width);
        }

        to[0] = a;
        to[1] = b;
        to[2] = c;
        to[3] = d;
        to[4] = e;
        to[5] = f;
        to[6] = g;
        to[7] = h;
    }
}
