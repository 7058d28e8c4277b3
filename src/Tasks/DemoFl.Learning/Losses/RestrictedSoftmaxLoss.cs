namespace DemoFl.Learning;

/// <summary>
/// Restricted softmax (FedRS: Li, Zhan, 2021) for a party that lacks some classes. Absent classes are masked out of the gradient, so local
/// training does not unlearn them. The reported loss is the full cross-entropy.
/// </summary>
internal sealed class RestrictedSoftmaxLoss(SoftmaxLoss full, bool[] isPresent) : Loss
{
    /// <summary>Returns the restricted loss, or the model's own for regression and for data with all classes.</summary>
    public static Loss For(Model model, Dataset data)
    {
        if (model.Loss is not SoftmaxLoss full)
        {
            return model.Loss;
        }

        bool[] isPresent = new bool[model.Classes];
        foreach (int label in data.Labels)
        {
            isPresent[label] = true;
        }

        return Array.TrueForAll(isPresent, present => present) ? full : new RestrictedSoftmaxLoss(full, isPresent);
    }

    public override double Measure(ReadOnlySpan<float> outputs, float target) => full.Measure(outputs, target);

    public override double Measure(ReadOnlySpan<float> outputs, float target, float scale, Span<float> gradient)
    {
        // The masked logits reuse the gradient buffer, whose values are each read before they are overwritten.
        for (int i = 0; i < outputs.Length; i++)
        {
            gradient[i] = isPresent[i] ? outputs[i] : float.NegativeInfinity;
        }

        full.Measure(gradient, target, scale, gradient);
        return full.Measure(outputs, target);
    }

    public override void Predict(ReadOnlySpan<float> outputs, Span<float> prediction) => full.Predict(outputs, prediction);
}
