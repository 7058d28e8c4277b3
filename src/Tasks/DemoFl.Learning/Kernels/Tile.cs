namespace DemoFl.Learning;

/// <summary>
/// One micro-kernel call: C[rows x 32] = A[rows x k] * B[k x 32] + Addend, with k running over Segments runs of Run steps each. The strides
/// make one kernel serve everything: a matrix as it lies or transposed, and the overlapping windows of a convolution, which then needs no
/// im2col copy. All strides in elements; B and C are contiguous along their 32 columns.
/// </summary>
internal readonly unsafe struct Tile
{
    /// <summary>The columns of a tile: two AVX-512 registers, 128 bytes.</summary>
    public const int Columns = 32;

    public float* A { get; init; }

    public nint ARow { get; init; }

    public nint AStep { get; init; }

    public nint ASegment { get; init; }

    public float* B { get; init; }

    public nint BStep { get; init; }

    public nint BSegment { get; init; }

    public nint Segments { get; init; }

    public nint Run { get; init; }

    public float* C { get; init; }

    public nint CRow { get; init; }

    /// <summary>What is added to the product: C itself, or a row for all rows where <see cref="AddendRow"/> is 0; null for nothing.</summary>
    public float* Addend { get; init; }

    public nint AddendRow { get; init; }

    /// <summary>The most rows that a kernel takes.</summary>
    public static int MaxRows(SimdWidth width) => width == SimdWidth.Bits512 ? TileKernel512.MaxRows : TileKernel256.MaxRows;

    /// <summary>How many tiles lie side by side over so many columns.</summary>
    public static int Over(int columns) => (columns + Columns - 1) / Columns;

    /// <summary>Runs the kernel for 1 to <see cref="MaxRows"/> rows.</summary>
    public static void Multiply(in Tile tile, int rows, SimdWidth width)
    {
        if (rows > MaxRows(width)) throw new ArgumentOutOfRangeException(nameof(rows), rows, $"A tile has 1 to {MaxRows(width)} rows.");
        switch (rows)
        {
            case 1: Multiply<Rows1>(tile, width); break;
            case 2: Multiply<Rows2>(tile, width); break;
            case 3: Multiply<Rows3>(tile, width); break;
            case 4: Multiply<Rows4>(tile, width); break;
            case 5: Multiply<Rows5>(tile, width); break;
            case 6: Multiply<Rows6>(tile, width); break;
            case 7: Multiply<Rows7>(tile, width); break;
            case 8: Multiply<Rows8>(tile, width); break;
            case 9: Multiply<Rows9>(tile, width); break;
            case 10: Multiply<Rows10>(tile, width); break;
            case 11: Multiply<Rows11>(tile, width); break;
            case 12: Multiply<Rows12>(tile, width); break;
            case 13: Multiply<Rows13>(tile, width); break;
            case 14: Multiply<Rows14>(tile, width); break;
            default: throw new ArgumentOutOfRangeException(nameof(rows), rows, "A tile has a row.");
        }
    }

    private static void Multiply<TRows>(in Tile tile, SimdWidth width)
        where TRows : struct, IRowCount
    {
        if (width == SimdWidth.Bits512) TileKernel512.Run<TRows>(tile);
        else TileKernel256.Run<TRows>(tile);
    }
}
