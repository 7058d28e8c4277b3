namespace DemoFl.Learning;

/// <inheritdoc cref="LossKind.Huber"/>
internal sealed class HuberLoss : NumericLoss
{
    private const double Delta = 1;

    protected override double Measure(double output, double target, out double slope)
    {
        var error = output - target;
        slope = Math.Clamp(error, -Delta, Delta);
        return Math.Abs(error) <= Delta ? error * error / 2 : Delta * (Math.Abs(error) - (Delta / 2));
    }
}
