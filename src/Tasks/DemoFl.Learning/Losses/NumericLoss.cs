namespace DemoFl.Learning;

/// <summary>A regression loss, for one output and a scalar target.</summary>
internal abstract class NumericLoss : Loss
{
    public sealed override double Measure(ReadOnlySpan<float> outputs, float target) => Measure(outputs[0], target, out _);

    public sealed override double Measure(ReadOnlySpan<float> outputs, float target, float scale, Span<float> gradient)
    {
        var loss = Measure(outputs[0], target, out var slope);
        gradient[0] = (float)slope * scale;
        return loss;
    }

    public sealed override void Predict(ReadOnlySpan<float> outputs, Span<float> prediction) => prediction[0] = (float)Predict(outputs[0]);

    /// <summary>Computes the loss and its derivative with respect to the output.</summary>
    protected abstract double Measure(double output, double target, out double slope);

    /// <summary>The inverse link: maps the output to the predicted value.</summary>
    protected virtual double Predict(double output) => output;
}
