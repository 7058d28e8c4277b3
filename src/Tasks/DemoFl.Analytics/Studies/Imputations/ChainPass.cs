using System.Runtime.CompilerServices;
using DemoFl.Analytics.Disclosure;
using MathNet.Numerics.LinearAlgebra;

namespace DemoFl.Analytics.Studies;

/// <summary>Sums the score and information of one column's model over the rows that have the column.</summary>
internal sealed class ChainPass
{
    private readonly ChainTarget _target;
    private readonly DesignColumn[] _columns;

    /// <summary>1 in the rows that the model is fitted to, and 0 in the others.</summary>
    private readonly double[] _isFitted;

    /// <summary>By equation: the number, or the indicator of a category. It is 0 in the other rows.</summary>
    private readonly double[][] _outcomes;

    /// <param name="target">The model.</param>
    /// <param name="observed">The column's standardised numbers or its categories, with NaN where they are missing.</param>
    /// <param name="columns">The intercept and the predictors. Each pass reads them anew.</param>
    public ChainPass(ChainTarget target, double[] observed, double[][] columns)
    {
        _target = target;
        _columns = Array.ConvertAll(columns, DesignColumn.Of);
        _isFitted = Array.ConvertAll(observed, value => IsFitted(value) ? 1.0 : 0);
        _outcomes = target.IsLinear
            ? [Array.ConvertAll(observed, value => double.IsNaN(value) ? 0 : value)]
            : Array.ConvertAll(target.Categories[1..], IndicatorOf);

        double[] IndicatorOf(int level) => Array.ConvertAll(observed, value => value == level ? 1.0 : 0);

        bool IsFitted(double value) => !double.IsNaN(value) && (target.IsLinear || target.Categories.Contains((int)value));
    }

    /// <summary>Turns each equation's linear predictors into probabilities, in place. The reference category has the rest.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void ToProbabilities(double[][] predictors)
    {
        const double LargestLog = 600;
        double[] totals = new double[predictors[0].Length];
        foreach (double[] predictor in predictors)
        {
            for (int row = 0; row < totals.Length; row++)
            {
                predictor[row] = Math.Min(predictor[row], LargestLog);
            }

            ColumnMath.Exp(predictor, predictor);
            LikelihoodSums.AddTo(totals, 1, predictor);
        }

        for (int row = 0; row < totals.Length; row++)
        {
            totals[row] = 1 / (1 + totals[row]);
        }

        Array.ForEach(predictors, predictor => ColumnMath.Multiply(predictor, totals, predictor));
    }

    /// <summary>The sums at these coefficients, and a linear model's squared residuals.</summary>
    public (Vector<double> Score, Matrix<double> Information, double Squares) At(double[][] equations)
    {
        int rows = _isFitted.Length;
        var indices = Enumerable.Range(0, equations.Length);
        var pairs = indices.SelectMany(one => Enumerable.Range(0, one + 1), (one, other) => (one, other));
        var products = pairs.ToDictionary(pair => pair, _ => new BlockProducts(_columns, rows));
        double[][] fitted = BlockProducts.Matrix(equations.Length, RowMatrix.Block);
        double[] weights = new double[RowMatrix.Block];
        double[] residuals = new double[RowMatrix.Block];
        double squares = 0;
        for (int first = 0; first < rows; first += RowMatrix.Block)
        {
            int count = Math.Min(RowMatrix.Block, rows - first);
            var isFitted = _isFitted.AsSpan(first, count);
            foreach (var block in products.Values)
            {
                block.Load(first, count);
            }

            Predict(products[(0, 0)], equations, fitted, count);
            foreach (var ((one, other), block) in products)
            {
                WriteWeights(isFitted, fitted[one], fitted[other], isDiagonal: one == other, weights);
                _outcomes[one].AsSpan(first, count).CopyTo(residuals);
                LikelihoodSums.AddTo(residuals, -1, fitted[one].AsSpan(0, count));
                ColumnMath.Multiply(isFitted, residuals, residuals);
                block.Add(weights.AsSpan(0, count), residuals.AsSpan(0, one == other ? count : 0));
            }

            squares += ColumnMath.Dot(residuals.AsSpan(0, count), residuals);
        }

        var score = CreateVector.Dense<double>(_target.Width);
        var information = CreateMatrix.Dense<double>(_target.Width, _target.Width);
        foreach (var ((one, other), block) in products)
        {
            var sums = block.ToSums();
            var part = CreateMatrix.DenseOfRowArrays(sums.Information);
            information.SetSubMatrix(one * _columns.Length, other * _columns.Length, part);
            information.SetSubMatrix(other * _columns.Length, one * _columns.Length, part);
            LikelihoodSums.AddTo(score.AsArray().AsSpan(one * _columns.Length), 1, sums.Score);
        }

        return (score, information, squares);
    }

    private void Predict(BlockProducts loaded, double[][] equations, double[][] fitted, int count)
    {
        foreach (var (coefficients, predictor) in equations.Zip(fitted))
        {
            Array.Clear(predictor);
            loaded.AddPredictor(coefficients, predictor.AsSpan(0, count));
        }

        if (!_target.IsLinear)
        {
            ToProbabilities(fitted);
        }
    }

    /// <summary>The covariance of two categories' indicators, or 1 for a number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void WriteWeights(ReadOnlySpan<double> isFitted, double[] one, double[] other, bool isDiagonal, double[] weights)
    {
        isFitted.CopyTo(weights);
        for (int row = 0; row < isFitted.Length && !_target.IsLinear; row++)
        {
            weights[row] *= one[row] * ((isDiagonal ? 1 : 0) - other[row]);
        }
    }
}
