using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace DemoFl.Learning;

/// <summary>Matrix transposition, in 4x4 SSE blocks where supported.</summary>
internal static unsafe class Transposition
{
    private const int Side = 4;

    /// <summary>target[j, i] = source[i, j].</summary>
    /// <param name="source">[m x n], contiguous rows.</param>
    /// <param name="target">[n x m] or larger, contiguous rows; must not overlap the source.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Copy(Matrix source, Matrix target)
    {
        var (rows, columns) = Sse.IsSupported ? (source.Rows / Side * Side, source.Columns / Side * Side) : (0, 0);
        var from = source.RowStride;
        var to = target.RowStride;
        for (nint i = 0; i < rows; i += Side)
        {
            for (nint j = 0; j < columns; j += Side)
                CopySquare(source.Origin + (i * from) + j, from, target.Origin + (j * to) + i, to);
        }

        for (nint i = 0; i < source.Rows; i++)
        {
            for (nint j = i < rows ? columns : 0; j < source.Columns; j++)
                target.Origin[(j * to) + i] = source.Origin[(i * from) + j];
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void CopySquare(float* source, nint sourceRow, float* target, nint targetRow)
    {
        var a = Vector128.Load(source);
        var b = Vector128.Load(source + sourceRow);
        var c = Vector128.Load(source + (2 * sourceRow));
        var d = Vector128.Load(source + (3 * sourceRow));
        var upperLeft = Sse.UnpackLow(a, b);
        var upperRight = Sse.UnpackHigh(a, b);
        var lowerLeft = Sse.UnpackLow(c, d);
        var lowerRight = Sse.UnpackHigh(c, d);
        Sse.MoveLowToHigh(upperLeft, lowerLeft).Store(target);
        Sse.MoveHighToLow(lowerLeft, upperLeft).Store(target + targetRow);
        Sse.MoveLowToHigh(upperRight, lowerRight).Store(target + (2 * targetRow));
        Sse.MoveHighToLow(lowerRight, upperRight).Store(target + (3 * targetRow));
    }
}
