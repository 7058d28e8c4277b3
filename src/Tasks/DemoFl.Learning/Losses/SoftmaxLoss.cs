using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>Softmax and cross-entropy on the model's last outputs (logits), times the weight of the example's class.</summary>
internal sealed class SoftmaxLoss(ImmutableArray<float> classWeights) : Loss
{
    private readonly float[]? _weights = classWeights.IsDefaultOrEmpty ? null : [.. classWeights];

    /// <summary>The class with the largest logit; ties go to the first.</summary>
    public static int ClassOf(ReadOnlySpan<float> logits)
    {
        var best = 0;
        for (var i = 1; i < logits.Length; i++)
        {
            if (logits[i] > logits[best])
                best = i;
        }

        return best;
    }

    /// <summary>Log-sum-exp. A logit minus this value is the log probability of its class.</summary>
    public static double LogSum(ReadOnlySpan<float> logits)
    {
        // Subtracting the largest logit keeps the exponentials from overflowing.
        double largest = logits[ClassOf(logits)];
        double sum = 0;
        foreach (var logit in logits)
            sum += Math.Exp(logit - largest);
        return largest + Math.Log(sum);
    }

    public override double Measure(ReadOnlySpan<float> outputs, float target)
    {
        var loss = LogSum(outputs) - outputs[(int)target];
        return _weights is null ? loss : loss * _weights[(int)target];
    }

    public override double Measure(ReadOnlySpan<float> outputs, float target, float scale, Span<float> gradient)
    {
        var label = (int)target;
        var weight = _weights is null ? 1 : _weights[label];
        scale *= weight;
        var logSum = LogSum(outputs);
        for (var i = 0; i < outputs.Length; i++)
            gradient[i] = (float)(Math.Exp(outputs[i] - logSum) - (i == label ? 1 : 0)) * scale;
        return (logSum - outputs[label]) * weight;
    }

    public override void Predict(ReadOnlySpan<float> outputs, Span<float> prediction)
    {
        var logSum = LogSum(outputs);
        for (var i = 0; i < outputs.Length; i++)
            prediction[i] = (float)Math.Exp(outputs[i] - logSum);
    }
}
