using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// A validator of an encrypted model. It sends residuals under masks that only it knows, then derives an encrypted correction term from the
/// masked values. Neither buyer nor validator learns a residual; together they reveal only the sum of squares.
/// </summary>
internal sealed class RegressionValidator
{
    private readonly PaillierPublicKey _key;
    private readonly RegressionOrder _order;
    private readonly uint[][] _factors;
    private readonly double[] _labels;

    /// <summary>A validator of <see cref="TriangularRows"/>, whose entries are no larger than those of the original rows.</summary>
    internal RegressionValidator(PaillierPublicKey key, RegressionOrder order, PreparedRows triangular)
    {
        _key = key;
        _order = order;
        _labels = [.. triangular.Labels];
        _factors = FactorsOf(triangular.Rows);
    }

    /// <summary>Computes the model's residuals, masked and encrypted.</summary>
    public MaskedErrors Ask(SealedModel model)
    {
        var sums = new WeightSums(_key, model);
        int bits = RegressionOrder.BitsAfter(model.Steps) + RegressionOrder.RowBits;
        BigInteger[] masks = [.. _labels.Select(_ => RandomNumber.OfBits(bits + _order.ErrorBits + RegressionOrder.MaskBits))];
        BigInteger[] errors = [.. _factors.AsParallel().AsOrdered().Select(MaskedResidual)];
        return new MaskedErrors(_key, errors, [.. masks.Select(m => m >> Dropped(_order, model.Steps))]);

        BigInteger MaskedResidual(uint[] factors, int row)
        {
            var prediction = sums.Of(factors);
            var offset = _key.Seal(masks[row] - RegressionOrder.Scale(_labels[row], bits));
            return _key.Square.Leave(_key.Square.Multiply(prediction, offset));
        }
    }

    /// <summary>Number of low bits dropped from a residual.</summary>
    internal static int Dropped(RegressionOrder order, int steps) =>
        RegressionOrder.BitsAfter(steps) + RegressionOrder.RowBits - KeptBits(order);

    /// <summary>Fractional bits kept in a residual: 30 for labels of magnitude 1.</summary>
    internal static int KeptBits(RegressionOrder order) => 40 - order.ErrorBits;

    /// <summary>Upper bound on the length of a masked residual.</summary>
    internal static int MaskedBits(RegressionOrder order, int steps) =>
        RegressionOrder.BitsAfter(steps) + RegressionOrder.RowBits + order.ErrorBits + RegressionOrder.MaskBits + 1;

    private static uint[][] FactorsOf(IReadOnlyList<double[]> rows) =>
        [.. rows.Select(r => r.Select(x => WeightSums.Factor(x, RegressionOrder.RowBits)).ToArray())];
}
