namespace DemoFl.Learning;

/// <inheritdoc cref="LossKind.Absolute"/>
internal sealed class AbsoluteLoss : NumericLoss
{
    protected override double Measure(double output, double target, out double slope)
    {
        slope = (output - target) switch
        {
            > 0 => 1,
            < 0 => -1,
            _ => 0,
        };
        return Math.Abs(output - target);
    }
}
