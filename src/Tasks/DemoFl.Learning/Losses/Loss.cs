namespace DemoFl.Learning;

/// <summary>
/// A loss function and output link for one example and its target (<see cref="Dataset.TargetOf"/>), computed in double precision. Stateless
/// and thread-safe.
/// </summary>
internal abstract class Loss
{
    /// <summary>The loss that the objective names.</summary>
    public static Loss For(Objective objective) =>
        objective.Loss switch
        {
            LossKind.Squared => new SquaredLoss(),
            LossKind.Absolute => new AbsoluteLoss(),
            LossKind.Huber => new HuberLoss(),
            LossKind.Poisson => new PoissonLoss(),
            _ => new SoftmaxLoss(objective.ClassWeights),
        };

    /// <summary>Computes the loss.</summary>
    public abstract double Measure(ReadOnlySpan<float> outputs, float target);

    /// <summary>Computes the loss, and its gradient with respect to the outputs times <paramref name="scale"/>.</summary>
    public abstract double Measure(ReadOnlySpan<float> outputs, float target, float scale, Span<float> gradient);

    /// <summary>Converts raw outputs to class probabilities or the predicted value.</summary>
    public abstract void Predict(ReadOnlySpan<float> outputs, Span<float> prediction);

    /// <summary>Whether the target is in the loss's domain.</summary>
    public virtual bool Takes(float target) => true;
}
