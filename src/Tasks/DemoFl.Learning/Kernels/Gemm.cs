using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace DemoFl.Learning;

/// <summary>
/// Single-precision matrix multiplication C = (or +=) A * B, blocked for the caches after Goto and van de Geijn (2008): panels of B are
/// packed 32 columns wide, A is mostly read where it lies. One instance per thread; it allocates nothing per call.
/// </summary>
internal sealed unsafe class Gemm(SimdWidth width)
{
    // A packed panel of DepthBlock x 32 floats is 32 KiB and stays in the first-level cache, a block of B is 512 KiB, in the second.
    private const int DepthBlock = 256;
    private const int ColumnBlock = 512;
    private const int RowBlock = 64;

    // With no more rows than this, copying a panel costs more than reading it with long strides.
    private const int MaxRowsUnpacked = 16;

    // From so many rows on a product with a transposed matrix is worth packing.
    private const int MinRowsTurned = 24;

    // In floats. Of lines that lie a multiple of CrowdedStride apart, a first-level cache keeps no more than 32 or 48.
    private const int CacheLine = 16;
    private const int CrowdedStride = 256;

    private readonly AlignedBuffer _spread = new((RowBlock + CacheLine) * (DepthBlock + CacheLine));
    private readonly AlignedBuffer _panels = new(DepthBlock * ColumnBlock);
    private readonly AlignedBuffer _edge = new(Tile.MaxRows(width) * Tile.Columns);
    private readonly AlignedBuffer _turned = new(ColumnBlock * RowBlock);

    public Gemm()
        : this(Simd.Widest)
    {
    }

    /// <param name="a">[m x k], any strides.</param>
    /// <param name="b">[k x n], any strides.</param>
    /// <param name="c">[m x n], contiguous rows; must not overlap A or B.</param>
    /// <param name="accumulate">Whether to add to C rather than to overwrite it.</param>
    public void Multiply(Matrix a, Matrix b, Matrix c, bool accumulate = false)
    {
        if (a.Columns != b.Rows || a.Rows != c.Rows || b.Columns != c.Columns || c.ColumnStride != 1)
            throw new ArgumentException($"Cannot multiply {a.Rows}x{a.Columns} by {b.Rows}x{b.Columns} into {c.Rows}x{c.Columns}.");

        if (a.ColumnStride == 1 && b.RowStride == 1 && b.ColumnStride != 1)
        {
            if (a.Rows < MinRowsTurned) DotProducts.Multiply(a, b.Transposed, c, accumulate, width);
            else MultiplyTurned(a, b.Transposed, c, accumulate);
        }
        else
        {
            MultiplyBlocks(a, b, c, accumulate);
        }

        // The kernels reach the buffers through raw pointers, which do not keep them alive.
        GC.KeepAlive(this);
    }

    private void MultiplyBlocks(Matrix a, Matrix b, Matrix c, bool accumulate)
    {
        for (var column = 0; column < b.Columns; column += ColumnBlock)
        {
            for (var depth = 0; depth < b.Rows; depth += DepthBlock)
            {
                var block = new Block(depth, Math.Min(DepthBlock, b.Rows - depth), column, Math.Min(ColumnBlock, b.Columns - column));
                MultiplyBlock(a, b, c, block, accumulate || depth > 0);
            }
        }
    }

    /// <summary>C-transposed = B * A-transposed: so the larger matrix, which is the weights of a dense layer, is read as it lies, and the examples are packed.</summary>
    private void MultiplyTurned(Matrix a, Matrix bRows, Matrix c, bool accumulate)
    {
        for (var row = 0; row < a.Rows; row += RowBlock)
        {
            var rows = a.RowsOf(row, Math.Min(row + RowBlock, a.Rows));
            for (var column = 0; column < bRows.Rows; column += ColumnBlock)
            {
                var columns = bRows.RowsOf(column, Math.Min(column + ColumnBlock, bRows.Rows));
                var turned = new Matrix(_turned.Pointer, columns.Rows, rows.Rows);
                MultiplyBlocks(columns, rows.Transposed, turned, accumulate: false);
                for (var i = 0; i < rows.Rows; i++)
                {
                    var target = c.At(row + i, column);
                    var source = turned.At(0, i);
                    for (var j = 0; j < columns.Rows; j++, source += rows.Rows) target[j] = accumulate ? target[j] + *source : *source;
                }
            }
        }
    }

    private void MultiplyBlock(Matrix a, Matrix b, Matrix c, Block block, bool accumulate)
    {
        var packAll = b.ColumnStride != 1 || a.Rows > MaxRowsUnpacked;
        var whole = b.ColumnStride == 1 ? block.Columns / Tile.Columns * Tile.Columns : 0;
        if (packAll) PackWhole(b, block, whole);
        for (var j = whole; j < block.Columns; j += Tile.Columns) Pack(b, block, j);

        for (var rowBlock = 0; rowBlock < a.Rows; rowBlock += RowBlock)
        {
            var rowEnd = Math.Min(a.Rows, rowBlock + RowBlock);
            var rows = Spread(a.RowsOf(rowBlock, rowEnd).ColumnsOf(block.Depth, block.Depth + block.Depths));
            for (var j = 0; j < block.Columns; j += Tile.Columns)
            {
                var columns = Math.Min(Tile.Columns, block.Columns - j);
                var packed = packAll || columns < Tile.Columns;
                var panel = packed ? _panels.Pointer + (j * DepthBlock) : b.At(block.Depth, block.Column + j);
                var target = c.RowsOf(rowBlock, rowEnd).ColumnsOf(block.Column + j, block.Column + j + columns);
                MultiplyPanel(rows, panel, packed ? Tile.Columns : b.RowStride, target, accumulate);
            }
        }
    }

    /// <summary>A block of A, or a copy of it where its lines are so far apart that they would all be kept in the same few places of the first-level cache.</summary>
    private Matrix Spread(Matrix a)
    {
        if (a.ColumnStride != 1) return a.RowStride == 1 ? Spread(a.Transposed).Transposed : a;
        if (a.RowStride % CrowdedStride != 0) return a;
        var copy = new Matrix(_spread.Pointer, a.Rows, a.Columns, a.Columns + CacheLine, 1);
        for (var i = 0; i < a.Rows; i++) new ReadOnlySpan<float>(a.At(i, 0), a.Columns).CopyTo(new Span<float>(copy.At(i, 0), a.Columns));
        return copy;
    }

    private void MultiplyPanel(Matrix a, float* panel, nint panelStep, Matrix c, bool accumulate)
    {
        var tiles = RowTiles.Over(a.Rows, width);
        var (row, columns) = (0, c.Columns);
        for (var i = 0; i < tiles.Count; i++)
        {
            var rows = tiles.RowsOf(i);
            var target = c.At(row, 0);
            var whole = columns == Tile.Columns;
            var tile = new Tile
            {
                A = a.At(row, 0),
                ARow = a.RowStride,
                AStep = a.ColumnStride,
                B = panel,
                BStep = panelStep,
                Segments = 1,
                Run = a.Columns,
                C = whole ? target : _edge.Pointer,
                CRow = whole ? c.RowStride : Tile.Columns,
                Addend = whole && accumulate ? target : null,
                AddendRow = c.RowStride,
            };
            Prefetch(target, c.RowStride, rows);
            Tile.Multiply(tile, rows, width);
            if (!whole) CopyEdge(target, c.RowStride, rows, columns, accumulate);
            row += rows;
        }
    }

    /// <summary>Has a tile of C fetched while its sums are made: the processor does not foresee strides as long as these.</summary>
    private static void Prefetch(float* target, nint targetRow, int rows)
    {
        for (var i = 0; Sse.IsSupported && i < rows; i++, target += targetRow)
        {
            Sse.Prefetch0(target);
            Sse.Prefetch0(target + CacheLine);
        }
    }

    private void CopyEdge(float* target, nint targetRow, int rows, int columns, bool accumulate)
    {
        for (var i = 0; i < rows; i++)
        {
            for (var j = 0; j < columns; j++)
            {
                var value = _edge.Pointer[(i * Tile.Columns) + j];
                target[(i * targetRow) + j] = accumulate ? target[(i * targetRow) + j] + value : value;
            }
        }
    }

    /// <summary>The panels of the first so many columns, of a matrix whose rows are contiguous: it is read as it lies.</summary>
    private void PackWhole(Matrix b, Block block, int columns)
    {
        for (var k = 0; k < block.Depths; k++)
        {
            var source = b.At(block.Depth + k, block.Column);
            var panel = _panels.Pointer + (k * Tile.Columns);
            for (var j = 0; j < columns; j += Tile.Columns, panel += DepthBlock * Tile.Columns)
            {
                Vector512.Load(source + j).Store(panel);
                Vector512.Load(source + j + Vector512<float>.Count).Store(panel + Vector512<float>.Count);
            }
        }
    }

    private void Pack(Matrix b, Block block, int j)
    {
        var columns = Math.Min(Tile.Columns, block.Columns - j);
        var panel = _panels.Pointer + (j * DepthBlock);
        if (columns < Tile.Columns) new Span<float>(panel, block.Depths * Tile.Columns).Clear();
        if (b.RowStride == 1)
        {
            var source = new Matrix(b.At(block.Depth, block.Column + j), columns, block.Depths, b.ColumnStride, 1);
            Transposition.Copy(source, new Matrix(panel, block.Depths, Tile.Columns));
            return;
        }

        for (var k = 0; k < block.Depths; k++, panel += Tile.Columns)
        {
            var source = b.At(block.Depth + k, block.Column + j);
            for (var i = 0; i < columns; i++) panel[i] = source[i * b.ColumnStride];
        }
    }

    private readonly record struct Block(int Depth, int Depths, int Column, int Columns);
}
