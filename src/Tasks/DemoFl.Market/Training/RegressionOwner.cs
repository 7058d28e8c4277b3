using System.Numerics;
using DemoFl.Storage;

namespace DemoFl.Market;

/// <summary>
/// A trainer in encrypted linear regression, which neither sees the model nor shows its rows. With A = X'X/n and b = X'y/n, a gradient step
/// maps w to (I - rate A) w + rate b. This is affine in w, so additive homomorphism suffices.
/// </summary>
internal sealed class RegressionOwner
{
    private readonly PaillierPublicKey _key;
    private readonly RegressionOrder _order;
    private readonly uint[][] _factors;
    private readonly double[] _towards;

    /// <param name="key">The buyer's public key.</param>
    /// <param name="order">Training parameters.</param>
    /// <param name="rows">The owner's rows, each with all columns.</param>
    /// <param name="labels">The target of each row.</param>
    /// <param name="share">This owner's fraction of all training rows, in (0, 1].</param>
    /// <exception cref="ArgumentException">The rows do not fit the order.</exception>
    public RegressionOwner(
        PaillierPublicKey key,
        RegressionOrder order,
        IReadOnlyList<double[]> rows,
        IReadOnlyList<double> labels,
        double share
    )
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(labels.Count, rows.Count);
        if (share is not (> 0 and <= 1))
        {
            throw new ArgumentOutOfRangeException(nameof(share), "An owner's share is above 0, and 1 at most.");
        }

        _key = key;
        _order = order;
        var (squares, products, labelSquares) = Sums(order.Columns, rows, labels);
        if (!(RowSize.Of(squares) <= order.RowSize && Math.Sqrt(labelSquares) <= order.LabelSize))
        {
            throw new ArgumentException(
                "The rows or their labels exceed the order's bounds. Scale them, or raise the bounds.",
                nameof(rows)
            ).DueToInput();
        }

        // A gradient step is linear in the weights: this owner's share of (I - step X'X) w + step X'y.
        _factors = new uint[order.Columns][];
        for (int i = 0; i < order.Columns; i++)
        {
            _factors[i] = new uint[order.Columns];
            for (int j = 0; j < order.Columns; j++)
            {
                double identity = i == j ? 1 : 0;
                double entry = identity - (order.StepLength * squares[i, j]);
                _factors[i][j] = WeightSums.Factor(share * entry, RegressionOrder.FactorBits);
            }
        }

        _towards = [.. products.Select(p => share * order.StepLength * p)];
    }

    /// <summary>
    /// This owner's contribution to the next model. It is re-randomised, so two answers for the same model are unlinkable.
    /// </summary>
    /// <exception cref="ArgumentException">The model is not of this order.</exception>
    public SealedModel Answer(SealedModel model)
    {
        bool hasNextStep = model.Steps >= 0 && model.Steps < _order.Steps;
        if (model.Weights.Count != _order.Columns || !hasNextStep || !model.Weights.All(_key.IsSealed))
        {
            throw new ArgumentException("The model does not belong to the order.", nameof(model));
        }

        var sums = new WeightSums(_key, model);
        int bits = RegressionOrder.BitsAfter(model.Steps + 1);
        return new SealedModel(
            model.Steps + 1,
            [
                .. _factors
                    .AsParallel()
                    .AsOrdered()
                    .Select(
                        (factors, i) =>
                        {
                            BigInteger own =
                                RegressionOrder.Scale(_towards[i], bits) + RandomNumber.OfBits(bits - RegressionOrder.KnownBits);
                            return _key.Square.Leave(_key.Square.Multiply(sums.Of(factors), _key.Seal(own)));
                        }
                    ),
            ]
        );
    }

    /// <summary>Computes X'X/n, X'y/n and y'y/n.</summary>
    internal static (double[,] Squares, double[] Products, double LabelSquares) Sums(
        int columns,
        IReadOnlyList<double[]> rows,
        IReadOnlyList<double> labels
    )
    {
        var squares = new double[columns, columns];
        var products = new double[columns];
        double labelSquares = 0;
        for (int r = 0; r < rows.Count; r++)
        {
            double[] row = rows[r];
            ArgumentOutOfRangeException.ThrowIfNotEqual(row.Length, columns);
            labelSquares += labels[r] * labels[r] / rows.Count;
            for (int i = 0; i < columns; i++)
            {
                products[i] += row[i] * labels[r] / rows.Count;
                for (int j = 0; j < columns; j++)
                {
                    squares[i, j] += row[i] * row[j] / rows.Count;
                }
            }
        }

        return (squares, products, labelSquares);
    }
}
