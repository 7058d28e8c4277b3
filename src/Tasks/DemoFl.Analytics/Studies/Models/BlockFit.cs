using System.Numerics;
using System.Runtime.CompilerServices;

namespace DemoFl.Analytics.Studies;

/// <summary>The <see cref="RowFit"/> of each row in a block, times its case weight. Not thread-safe.</summary>
/// <param name="family">The distribution family.</param>
/// <param name="capacity">The most rows of a block.</param>
/// <param name="link">The link; null for the family's canonical one.</param>
internal sealed class BlockFit(RegressionFamily family, int capacity, NoncanonicalLink? link)
{
    private readonly double[] _residuals = new double[capacity];
    private readonly double[] _weights = new double[capacity];
    private readonly double[] _deviances = new double[capacity];
    private int _count;

    public Span<double> Residuals => _residuals.AsSpan(0, _count);

    public Span<double> Weights => _weights.AsSpan(0, _count);

    public Span<double> Deviances => _deviances.AsSpan(0, _count);

    /// <summary>Replaces the block. Without case weights, each is 1.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Compute(ReadOnlySpan<double> outcome, ReadOnlySpan<double> predictor, ReadOnlySpan<double> caseWeights)
    {
        _count = outcome.Length;
        int done = family == RegressionFamily.Binomial && link is null ? ComputeOdds(outcome, predictor) : 0;
        for (int row = done; row < outcome.Length; row++)
        {
            var fit = link?.FitOf(outcome[row], predictor[row]) ?? RowFit.Of(family, outcome[row], predictor[row]);
            _residuals[row] = fit.Residual;
            _weights[row] = fit.Weight;
            _deviances[row] = fit.Deviance;
        }

        if (!caseWeights.IsEmpty)
        {
            ColumnMath.Multiply(caseWeights, _residuals, _residuals);
            ColumnMath.Multiply(caseWeights, _weights, _weights);
            ColumnMath.Multiply(caseWeights, _deviances, _deviances);
        }
    }

    /// <summary>
    /// Takes the steps of <see cref="RowFit"/> for a binary outcome on whole vectors, and returns their number of rows. It stops at the
    /// first vector with a proportion.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int ComputeOdds(ReadOnlySpan<double> outcome, ReadOnlySpan<double> predictor)
    {
        var targets = ColumnMath.Vectors(outcome);
        var effects = ColumnMath.Vectors(predictor);
        var one = Vector<double>.One;
        var zero = Vector<double>.Zero;

        // The smaller odds and their logarithms wait in the arrays of the results. ColumnMath.Exp says why they are not vectors.
        for (int row = 0; row < outcome.Length; row++)
        {
            _weights[row] = Math.Exp(-Math.Abs(predictor[row]));
            _deviances[row] = Math.Log(1 + _weights[row]);
        }

        for (int i = 0; i < targets.Length; i++)
        {
            if (Vector.GreaterThanAny(targets[i] * (one - targets[i]), zero))
            {
                return i * Vector<double>.Count;
            }

            int row = i * Vector<double>.Count;
            var small = new Vector<double>(_weights, row);
            var likely = one / (one + small);
            var unlikely = small * likely;
            var isEvent = Vector.GreaterThan(targets[i], zero);
            var isUnlikely = ~(isEvent ^ Vector.LessThan(effects[i], zero));
            var miss = Vector.ConditionalSelect(isUnlikely, likely, unlikely);
            var excess = Vector.ConditionalSelect(isUnlikely, Vector.Abs(effects[i]), zero);
            var deviance = 2 * (new Vector<double>(_deviances, row) + excess);
            Vector.ConditionalSelect(isEvent, miss, -miss).CopyTo(_residuals, row);
            (unlikely * likely).CopyTo(_weights, row);
            deviance.CopyTo(_deviances, row);
        }

        return targets.Length * Vector<double>.Count;
    }
}
