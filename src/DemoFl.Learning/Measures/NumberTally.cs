using DemoFl.Storage;

namespace DemoFl.Learning;

/// <summary>
/// Additive regression metrics. Targets are encoded in a public unit, such as their largest plausible value; metrics are reported in the
/// original units. Without examples, all metrics are NaN.
/// </summary>
internal sealed class NumberTally : MeasureTally
{
    /// <summary>
    /// The maximum magnitude of a target, in units. Predictions are clamped to it, so sums fit 64 bits for two million examples and any
    /// model.
    /// </summary>
    public const int MaxUnits = 256;

    internal const int Length = 5;

    // Layout after the count. Targets have half the fraction bits, so their squares are exact and rounding cannot make the variance
    // negative.
    private const int TargetsAt = 1;
    private const int TargetSquaresAt = 2;
    private const int SquaredErrorsAt = 3;
    private const int AbsoluteErrorsAt = 4;
    private const double TargetOne = 1 << (FractionBits / 2);

    /// <exception cref="ArgumentException">The unit is not positive and finite.</exception>
    internal NumberTally(double unit, long[] integers)
        : base(integers) =>
        Unit =
            unit > 0 && double.IsFinite(unit)
                ? unit
                : throw new ArgumentException($"The unit is {unit}; it must be a number above 0.", nameof(unit)).DueToInput();

    /// <summary>The unit in which examples were counted. Errors are exact to 1/4,096 of it.</summary>
    public double Unit { get; }

    /// <summary>The root mean squared error.</summary>
    public double Rmse => Unit * Math.Sqrt(Integers[SquaredErrorsAt] / One / Count);

    /// <summary>The mean absolute error.</summary>
    public double Mae => Unit * (Integers[AbsoluteErrorsAt] / One / Count);

    /// <summary>
    /// The coefficient of determination: 1 for a perfect model, 0 for one no better than the targets' mean, below for a worse one; NaN
    /// where all targets are equal.
    /// </summary>
    public double R2 => Variation > 0 ? 1 - ((double)Integers[SquaredErrorsAt] * Count / (double)Variation) : double.NaN;

    // n times the total sum of squares.
    private Int128 Variation => ((Int128)Count * Integers[TargetSquaresAt]) - ((Int128)Integers[TargetsAt] * Integers[TargetsAt]);

    /// <exception cref="ArgumentException">The target is beyond <see cref="MaxUnits"/>.</exception>
    internal override void Take(ReadOnlySpan<float> prediction, float target)
    {
        var scaled = target / Unit;
        if (Math.Abs(scaled) > MaxUnits)
            throw new ArgumentException($"There are targets more than {MaxUnits} units of {Unit} from 0; give a larger unit.").DueToInput();

        var error = Math.Abs(Math.Clamp(prediction[0] / Unit, -MaxUnits, MaxUnits) - scaled);
        if (double.IsNaN(error))
            error = 2 * MaxUnits;
        var rounded = (long)Math.Round(scaled * TargetOne);
        Integers[CountAt]++;
        Integers[TargetsAt] = checked(Integers[TargetsAt] + rounded);
        Integers[TargetSquaresAt] = checked(Integers[TargetSquaresAt] + (rounded * rounded));
        AddFraction(SquaredErrorsAt, error * error);
        AddFraction(AbsoluteErrorsAt, error);
    }

    private protected override bool IsLike(MeasureTally other) => other is NumberTally tally && tally.Unit == Unit;

    private protected override MeasureTally With(long[] integers) => new NumberTally(Unit, integers);

    private protected override bool IsPossible() =>
        Count >= 0 && Integers[TargetSquaresAt] >= 0 && Integers[SquaredErrorsAt] >= 0 && Integers[AbsoluteErrorsAt] >= 0 && Variation >= 0;
}
