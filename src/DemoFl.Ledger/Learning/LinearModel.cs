using DemoFl.Learning;

namespace DemoFl.Ledger;

/// <summary>The model of a ledger: logistic regression for two classes, softmax for more.</summary>
/// <param name="terms">Defines the model's shape.</param>
/// <param name="parameters">Row-major fixed-point weights; each row ends with its intercept.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LinearModel(LedgerTerms terms, ReadOnlyMemory<long> parameters)
{
    private readonly DenseNetwork _network = new(terms, parameters.Span);

    /// <summary>Misclassification rate on a dataset.</summary>
    public double ErrorOn(Dataset examples) => _network.ErrorOn(examples);

    /// <summary>Parameters in the layout of the <c>softmax</c> model: weights by class, then intercepts.</summary>
    /// <exception cref="InvalidOperationException">The ledger trains an MLP.</exception>
    public float[] ToSoftmax() =>
        terms.Hidden.IsEmpty
            ? _network.ToTensors()
            : throw new InvalidOperationException($"The ledger trains {terms.ModelSpec}, which is not linear. Read its model file.");
}
