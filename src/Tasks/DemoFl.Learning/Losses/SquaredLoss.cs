namespace DemoFl.Learning;

/// <inheritdoc cref="LossKind.Squared"/>
internal sealed class SquaredLoss : NumericLoss
{
    protected override double Measure(double output, double target, out double slope)
    {
        var error = output - target;
        slope = 2 * error;
        return error * error;
    }
}
