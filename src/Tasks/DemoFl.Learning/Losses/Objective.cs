using System.Collections.Immutable;
using DemoFl.Storage;

namespace DemoFl.Learning;

/// <summary>The training objective: number of outputs, loss and class weights.</summary>
/// <param name="Outputs">The number of classes, 2 to <see cref="Dataset.MaxClasses"/>; 1 for regression.</param>
/// <param name="Loss">The loss to minimise. Softmax is for classification, the others for regression.</param>
/// <param name="ClassWeights">
/// One weight per class, 0 to <see cref="MaxClassWeight"/>, which scales the loss and gradient of its examples. The default is 1 for all.
/// </param>
internal sealed record Objective(int Outputs, LossKind Loss = LossKind.Softmax, ImmutableArray<float> ClassWeights = default)
{
    /// <summary>The largest weight of a class.</summary>
    public const float MaxClassWeight = 1_000_000;

    /// <summary>Whether the target is a number rather than a class.</summary>
    public bool IsRegression => Loss != LossKind.Softmax;

    private ReadOnlySpan<float> Weights => ClassWeights.IsDefault ? [] : ClassWeights.AsSpan();

    /// <summary>Value equality, with class weights compared element-wise.</summary>
    public bool Equals(Objective? other) =>
        other is not null && (Outputs, Loss) == (other.Outputs, other.Loss) && Weights.SequenceEqual(other.Weights);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Outputs, Loss, Weights.Length);

    /// <summary>Throws if the outputs, loss and weights are inconsistent or out of range.</summary>
    internal void Validate()
    {
        if (!Enum.IsDefined(Loss))
            throw new ArgumentException($"There is no loss {Loss}.");
        if (IsRegression && Outputs != 1)
            throw new ArgumentException($"There are {Outputs} outputs; a model for numbers ({Loss}) has 1.").DueToInput();
        if (!IsRegression && Outputs is < 2 or > Dataset.MaxClasses)
            throw new ArgumentException($"There are {Outputs} classes, a model has 2 to {Dataset.MaxClasses}.").DueToInput();
        if (Weights.Length > 0 && (IsRegression || Weights.Length != Outputs))
            throw new ArgumentException(
                $"There are {Weights.Length} weights of classes for {(IsRegression ? 0 : Outputs)} classes; give one for each, or none."
            ).DueToInput();
        foreach (var weight in Weights)
        {
            if (weight is not (>= 0 and <= MaxClassWeight))
                throw new ArgumentException($"A class has weight {weight}; allowed are 0 to {MaxClassWeight}.").DueToInput();
        }
    }
}
