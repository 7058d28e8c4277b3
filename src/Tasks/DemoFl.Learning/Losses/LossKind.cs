namespace DemoFl.Learning;

/// <summary>The loss that training minimises, summed over examples; o is the model's output and y the target.</summary>
internal enum LossKind
{
    /// <summary>Softmax cross-entropy over one output per class, in nats.</summary>
    Softmax,

    /// <summary>Squared error (o - y)^2; the model predicts means.</summary>
    Squared,

    /// <summary>Absolute error |o - y|; the model predicts medians.</summary>
    Absolute,

    /// <summary>Huber loss: (o - y)^2 / 2 up to |o - y| = 1, then |o - y| - 1/2, which bounds the gradient of outliers.</summary>
    Huber,

    /// <summary>Half the Poisson deviance between a count y ≥ 0 and the prediction exp(o); 0 when they are equal.</summary>
    Poisson,
}
