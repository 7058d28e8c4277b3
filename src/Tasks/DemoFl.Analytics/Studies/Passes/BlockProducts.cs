using System.Numerics;
using System.Runtime.CompilerServices;
using DemoFl.Analytics.Disclosure;

namespace DemoFl.Analytics.Studies;

/// <summary>Adds up a score X's and an information X'WX over blocks of rows that stay in the cache. Not thread-safe.</summary>
internal sealed class BlockProducts
{
    private readonly DesignColumn[] _columns;

    /// <summary>The loaded rows of each column, followed by zeros.</summary>
    private readonly double[][] _block;

    /// <summary>The same times the weights, and then the column s.</summary>
    private readonly double[][] _weighted;

    /// <summary>The lower triangle of the information, and then the score.</summary>
    private readonly double[][] _products;

    /// <param name="columns">The columns of X.</param>
    /// <param name="rows">The rows that will be added. A few need no whole block.</param>
    public BlockProducts(DesignColumn[] columns, int rows)
    {
        int vectors = (Math.Min(rows, RowMatrix.Block) + Vector<double>.Count - 1) / Vector<double>.Count;
        Length = vectors * Vector<double>.Count;
        _columns = columns;
        _block = Matrix(columns.Length, Length);
        _weighted = Matrix(columns.Length + 1, Length);
        _products = Matrix(columns.Length + 1, columns.Length);
    }

    /// <summary>The most rows of a block.</summary>
    public int Length { get; }

    public static double[][] Matrix(int arrays, int length)
    {
        double[][] matrix = new double[arrays][];
        for (int i = 0; i < arrays; i++)
        {
            matrix[i] = new double[length];
        }

        return matrix;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Load(int first, int count)
    {
        for (int i = 0; i < _columns.Length; i++)
        {
            _columns[i].CopyTo(first, _block[i].AsSpan(0, count));
            _block[i].AsSpan(count).Clear();
        }
    }

    /// <summary>Adds the loaded rows' linear predictor to a vector.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddPredictor(double[] coefficients, Span<double> predictor)
    {
        for (int i = 0; i < _block.Length; i++)
        {
            LikelihoodSums.AddTo(predictor, coefficients[i], _block[i].AsSpan(0, predictor.Length));
        }
    }

    /// <summary>Adds the loaded rows, given each one's weight and its value of s. Without those values, s is 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Add(ReadOnlySpan<double> weights, ReadOnlySpan<double> scores)
    {
        int width = _block.Length;
        for (int i = 0; i < width; i++)
        {
            ColumnMath.Multiply(weights, _block[i], _weighted[i]);
            _weighted[i].AsSpan(weights.Length).Clear();
        }

        scores.CopyTo(_weighted[width]);
        _weighted[width].AsSpan(scores.Length).Clear();
        RowMatrix.AddLowerProducts(_products, _weighted, _block);
    }

    /// <summary>The score and information of all rows that were added.</summary>
    public LikelihoodSums ToSums()
    {
        int width = _block.Length;
        var sums = new LikelihoodSums(width);
        _products[width].CopyTo(sums.Score);
        int at = 1 + width;
        for (int i = 0; i < width; i++)
        {
            _products[i].AsSpan(0, i + 1).CopyTo(sums.Values.AsSpan(at));
            at += i + 1;
        }

        return sums;
    }
}
