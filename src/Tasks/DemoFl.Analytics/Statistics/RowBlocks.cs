using System.Buffers;

namespace DemoFl.Analytics;

/// <summary>Buffers an unknown number of numeric rows in pooled blocks, without copying, until they are transposed to columns.</summary>
internal sealed class RowBlocks(int width) : IDisposable
{
    /// <summary>Rows per block, chosen so that a block fits the cache during transposition.</summary>
    private const int BlockRows = 256;

    private readonly List<double[]> _blocks = [];

    /// <summary>The number of rows added.</summary>
    public int Count { get; private set; }

    /// <summary>Appends an uninitialised row, which the caller must fill.</summary>
    public Span<double> Add()
    {
        int rowInBlock = Count++ % BlockRows;
        if (rowInBlock == 0)
        {
            _blocks.Add(ArrayPool<double>.Shared.Rent(BlockRows * width));
        }

        return _blocks[^1].AsSpan(rowInBlock * width, width);
    }

    /// <summary>Transposes the rows into one array per column.</summary>
    public double[][] ToColumns()
    {
        double[][] columns = [.. Enumerable.Range(0, width).Select(_ => new double[Count])];
        foreach (var (index, block) in _blocks.Index())
        {
            for (int column = 0; column < width; column++)
            {
                var rows = columns[column].AsSpan(index * BlockRows);
                rows = rows[..Math.Min(BlockRows, rows.Length)];
                for (int row = 0; row < rows.Length; row++)
                {
                    rows[row] = block[(row * width) + column];
                }
            }
        }

        return columns;
    }

    /// <summary>Returns the blocks to the pool, cleared because they hold private data.</summary>
    public void Dispose()
    {
        _blocks.ForEach(block => ArrayPool<double>.Shared.Return(block, clearArray: true));
        _blocks.Clear();
    }
}
