using DemoFl.Learning;

namespace DemoFl.Ledger;

/// <summary>The model of a ledger: logistic regression for two classes, softmax for more.</summary>
/// <param name="terms">Defines the model's shape.</param>
/// <param name="parameters">Row-major fixed-point weights; each row ends with its intercept.</param>
internal sealed class LinearModel(LedgerTerms terms, ReadOnlyMemory<long> parameters)
{
    private readonly DenseNetwork _network = new(terms, parameters.Span);

    internal LinearModel(LedgerState state)
        : this(state.Terms, default) => _network = state.Network;

    /// <summary>Misclassification rate on a dataset.</summary>
    public double ErrorOn(Dataset examples) => _network.ErrorOn(examples);

    /// <summary>Parameters in the layout of the <c>softmax</c> model: weights by class, then intercepts.</summary>
    /// <exception cref="InvalidOperationException">The ledger trains an MLP.</exception>
    public float[] ToSoftmax()
    {
        if (!terms.Hidden.IsEmpty)
        {
            throw new InvalidOperationException($"The ledger trains {terms.ModelSpec}, which is not linear. Read its model file.");
        }

        // The result takes the same inputs as ErrorOn, so the column scales are folded into it.
        float[] tensors = _network.ToTensors();
        for (int row = 0; row < terms.Classes; row++)
        {
            foreach (var (column, centre, spread) in _network.Scales.Columns)
            {
                ref float weight = ref tensors[(row * terms.Columns) + column];
                weight = (float)(weight / spread);
                tensors[(terms.Classes * terms.Columns) + row] -= (float)(weight * centre);
            }
        }

        return tensors;
    }
}
