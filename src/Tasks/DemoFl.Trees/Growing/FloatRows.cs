namespace DemoFl.Trees;

/// <summary>
/// Growable row-major float matrix, for input whose row count is not known in advance. It keeps the rounding residuals of large numbers, so
/// that an origin can be subtracted later.
/// </summary>
internal sealed class FloatRows(int width)
{
    private const int BlockRows = 1_024;

    private readonly List<float[]> _blocks = [];

    /// <summary>By block, then column; null where all are zero.</summary>
    private readonly List<float[]?[]> _residuals = [];

    /// <summary>Number of rows.</summary>
    public int Count { get; private set; }

    /// <summary>A value.</summary>
    public float this[int row, int column] => _blocks[row / BlockRows][(row % BlockRows * width) + column];

    /// <summary>A row.</summary>
    public ReadOnlySpan<float> this[int row] => _blocks[row / BlockRows].AsSpan(row % BlockRows * width, width);

    /// <inheritdoc cref="FineOrder.ResidualOf"/>
    public float ResidualOf(int row, int column) => _residuals[row / BlockRows][column]?[row % BlockRows] ?? 0;

    /// <summary>Adds a row.</summary>
    public void Add(ReadOnlySpan<double> values)
    {
        int offset = Count++ % BlockRows;
        if (offset == 0)
        {
            _blocks.Add(new float[BlockRows * width]);
            _residuals.Add(new float[width][]);
        }

        var row = _blocks[^1].AsSpan(offset * width, width);
        for (int column = 0; column < row.Length; column++)
        {
            row[column] = (float)values[column];
            if (FineOrder.ResidualOf(values[column]) is not 0 and float residual)
            {
                _residuals[^1][column] ??= new float[BlockRows];
                _residuals[^1][column]![offset] = residual;
            }
        }
    }

    /// <summary>The rows with each column's origin subtracted: a copy, unless all origins are zero.</summary>
    public FloatRows Minus(IReadOnlyList<double> origins)
    {
        if (origins.All(origin => origin == 0))
        {
            return this;
        }

        var shifted = new FloatRows(width);
        var values = new double[width];
        for (int row = 0; row < Count; row++)
        {
            for (int column = 0; column < width; column++)
            {
                values[column] = origins[column] == 0 ? this[row, column] : this[row, column] - origins[column] + ResidualOf(row, column);
            }

            shifted.Add(values);
        }

        return shifted;
    }
}
