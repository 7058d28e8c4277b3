namespace DemoFl.Learning;

/// <summary>
/// Splits rows into the fewest tiles, of nearly equal height: 16 rows make 8 + 8 rather than 14 + 2, so no tile starves the pipeline.
/// </summary>
internal readonly record struct RowTiles(int Count, int Height, int Taller)
{
    public static RowTiles Over(int rows, SimdWidth width)
    {
        var most = Tile.MaxRows(width);
        var count = (rows + most - 1) / most;
        return new RowTiles(count, count == 0 ? 0 : rows / count, count == 0 ? 0 : rows % count);
    }

    public int RowsOf(int tile) => tile < Taller ? Height + 1 : Height;
}
