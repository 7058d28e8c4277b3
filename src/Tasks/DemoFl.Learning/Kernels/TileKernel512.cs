using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace DemoFl.Learning;

/// <summary>The micro-kernel with sixteen lanes: up to <see cref="MaxRows"/> rows x 2 registers of sums stay in registers over the whole of k. The rows are
/// spelled out because the compiler keeps locals in registers, but not array elements.</summary>
internal static unsafe class TileKernel512
{
    /// <summary>14 x 2 sums, the two registers of B and one value of A take 31 of 32 registers.</summary>
    public const int MaxRows = 14;

    private const int Lanes = 16;

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Run<TRows>(in Tile tile)
        where TRows : struct, IRowCount
    {
        Vector512<float> c0L = default, c0R = default;
        Vector512<float> c1L = default, c1R = default;
        Vector512<float> c2L = default, c2R = default;
        Vector512<float> c3L = default, c3R = default;
        Vector512<float> c4L = default, c4R = default;
        Vector512<float> c5L = default, c5R = default;
        Vector512<float> c6L = default, c6R = default;
        Vector512<float> c7L = default, c7R = default;
        Vector512<float> c8L = default, c8R = default;
        Vector512<float> c9L = default, c9R = default;
        Vector512<float> c10L = default, c10R = default;
        Vector512<float> c11L = default, c11R = default;
        Vector512<float> c12L = default, c12R = default;
        Vector512<float> c13L = default, c13R = default;

        // Four rows are reached from one address: so all of them need no more than ten registers.
        var (row, row2, row3, row4) = (tile.ARow, 2 * tile.ARow, 3 * tile.ARow, 4 * tile.ARow);
        var (run, aStep, bStep) = (tile.Run, tile.AStep, tile.BStep);
        for (nint segment = 0; segment < tile.Segments; segment++)
        {
            var a = tile.A + (segment * tile.ASegment);
            var b = tile.B + (segment * tile.BSegment);
            for (var remaining = run; remaining > 0; remaining--)
            {
                var (left, right) = (Vector512.Load(b), Vector512.Load(b + Lanes));
                var next = a;
                MultiplyAdd(*next, left, right, ref c0L, ref c0R);
                if (TRows.Value > 1) MultiplyAdd(next[row], left, right, ref c1L, ref c1R);
                if (TRows.Value > 2) MultiplyAdd(next[row2], left, right, ref c2L, ref c2R);
                if (TRows.Value > 3) MultiplyAdd(next[row3], left, right, ref c3L, ref c3R);
                if (TRows.Value > 4) next += row4;
                if (TRows.Value > 4) MultiplyAdd(*next, left, right, ref c4L, ref c4R);
                if (TRows.Value > 5) MultiplyAdd(next[row], left, right, ref c5L, ref c5R);
                if (TRows.Value > 6) MultiplyAdd(next[row2], left, right, ref c6L, ref c6R);
                if (TRows.Value > 7) MultiplyAdd(next[row3], left, right, ref c7L, ref c7R);
                if (TRows.Value > 8) next += row4;
                if (TRows.Value > 8) MultiplyAdd(*next, left, right, ref c8L, ref c8R);
                if (TRows.Value > 9) MultiplyAdd(next[row], left, right, ref c9L, ref c9R);
                if (TRows.Value > 10) MultiplyAdd(next[row2], left, right, ref c10L, ref c10R);
                if (TRows.Value > 11) MultiplyAdd(next[row3], left, right, ref c11L, ref c11R);
                if (TRows.Value > 12) next += row4;
                if (TRows.Value > 12) MultiplyAdd(*next, left, right, ref c12L, ref c12R);
                if (TRows.Value > 13) MultiplyAdd(next[row], left, right, ref c13L, ref c13R);
                a += aStep;
                b += bStep;
            }
        }

        Store(tile, 0, c0L, c0R);
        if (TRows.Value > 1) Store(tile, 1, c1L, c1R);
        if (TRows.Value > 2) Store(tile, 2, c2L, c2R);
        if (TRows.Value > 3) Store(tile, 3, c3L, c3R);
        if (TRows.Value > 4) Store(tile, 4, c4L, c4R);
        if (TRows.Value > 5) Store(tile, 5, c5L, c5R);
        if (TRows.Value > 6) Store(tile, 6, c6L, c6R);
        if (TRows.Value > 7) Store(tile, 7, c7L, c7R);
        if (TRows.Value > 8) Store(tile, 8, c8L, c8R);
        if (TRows.Value > 9) Store(tile, 9, c9L, c9R);
        if (TRows.Value > 10) Store(tile, 10, c10L, c10R);
        if (TRows.Value > 11) Store(tile, 11, c11L, c11R);
        if (TRows.Value > 12) Store(tile, 12, c12L, c12R);
        if (TRows.Value > 13) Store(tile, 13, c13L, c13R);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void MultiplyAdd(
        float a, Vector512<float> left, Vector512<float> right, ref Vector512<float> sumL, ref Vector512<float> sumR)
    {
        var broadcast = Vector512.Create(a);
        sumL = Vector512.MultiplyAddEstimate(broadcast, left, sumL);
        sumR = Vector512.MultiplyAddEstimate(broadcast, right, sumR);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Store(in Tile tile, int row, Vector512<float> left, Vector512<float> right)
    {
        var c = tile.C + (row * tile.CRow);
        if (tile.Addend != null)
        {
            var addend = tile.Addend + (row * tile.AddendRow);
            (left, right) = (left + Vector512.Load(addend), right + Vector512.Load(addend + Lanes));
        }

        left.Store(c);
        right.Store(c + Lanes);
    }
}
