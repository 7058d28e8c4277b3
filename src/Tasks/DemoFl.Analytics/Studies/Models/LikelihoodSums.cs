using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace DemoFl.Analytics.Studies;

/// <summary>A model's deviance, score and information at some coefficients, packed into one vector for aggregation.</summary>
/// <param name="width">The number of coefficients.</param>
/// <param name="values">The deviance, the score, and the information's lower triangle by rows; null for zeros.</param>
internal sealed class LikelihoodSums(int width, double[]? values = null)
{
    public double[] Values { get; } = values ?? new double[LengthOf(width)];

    /// <summary>Minus twice the log-likelihood, up to a constant.</summary>
    public ref double Deviance => ref Values[0];

    /// <summary>The weights of a site's rows in the information. They are not part of <see cref="Values"/>.</summary>
    public RowWeights Weights { get; set; }

    public Span<double> Score => Values.AsSpan(1, width);

    /// <summary>The full symmetric matrix, by rows.</summary>
    public double[][] Information
    {
        get
        {
            var matrix = new double[width][];
            for (int i = 0; i < width; i++)
            {
                matrix[i] = new double[width];
                for (int j = 0; j < width; j++)
                {
                    matrix[i][j] = At(Math.Max(i, j), Math.Min(i, j));
                }
            }

            return matrix;
        }
    }

    public static int LengthOf(int width) => 1 + width + (width * (width + 1) / 2);

    /// <summary>Adds <paramref name="factor"/> times x to a vector.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void AddTo(Span<double> sum, double factor, ReadOnlySpan<double> x)
    {
        var terms = ColumnMath.Vectors(x);
        var sums = MemoryMarshal.Cast<double, Vector<double>>(sum)[..terms.Length];
        for (int i = 0; i < terms.Length; i++)
        {
            sums[i] += factor * terms[i];
        }

        for (int i = terms.Length * Vector<double>.Count; i < x.Length; i++)
        {
            sum[i] += factor * x[i];
        }
    }

    /// <summary>Adds a multiple of each column to a vector.</summary>
    public static void AddTo(double[] sum, double[] factors, double[][] columns) =>
        RowSegments.ForEach(sum.Length, isParallel: true, (first, count) =>
        {
            for (int i = 0; i < columns.Length; i++)
            {
                AddTo(sum.AsSpan(first), factors[i], columns[i].AsSpan(first, count));
            }
        });

    /// <summary>Adds <paramref name="factor"/> times x x' to the information.</summary>
    public void AddOuter(double factor, ReadOnlySpan<double> x)
    {
        var triangle = Values.AsSpan(1 + width);
        for (int i = 0, at = 0; i < x.Length; at += ++i)
        {
            // Most indicators of a row are zero.
            if (x[i] != 0)
            {
                AddTo(triangle[at..], factor * x[i], x[..(i + 1)]);
            }
        }
    }

    public void AddToDiagonal(int index, double value) => At(index, index) += value;

    private ref double At(int row, int column) => ref Values[1 + width + (row * (row + 1) / 2) + column];
}
