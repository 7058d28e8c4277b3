using System.Numerics;
using DemoFl.Storage;

namespace DemoFl.Market;

/// <summary>
/// Public parameters for training a linear regression by gradient descent on encrypted weights, minimising mean squared error.
/// </summary>
/// <param name="Columns">Number of weights, including the intercept.</param>
/// <param name="Steps">Number of gradient steps.</param>
/// <param name="StepLength">Learning rate.</param>
/// <param name="RowSize">Upper bound on the largest eigenvalue of any owner's X'X/n, for example the mean squared row norm.</param>
/// <param name="LabelSize">Upper bound on the root mean square of the labels.</param>
internal sealed record RegressionOrder(int Columns, int Steps, double StepLength, double RowSize, double LabelSize)
{
    /// <summary>Fractional bits that each step adds to the weights, since ciphertexts can only be multiplied by integers.</summary>
    internal const int FactorBits = 29;

    /// <summary>Fractional bits of the validators' features.</summary>
    internal const int RowBits = 22;

    /// <summary>Fractional bits of the initial weights.</summary>
    internal const int FirstBits = 32;

    /// <summary>
    /// Significant fractional bits of a weight. Lower bits are randomised, because exact sums would reveal each owner's data to the buyer.
    /// </summary>
    internal const int KnownBits = 44;

    /// <summary>Statistical security parameter: masks are this many bits longer than residuals.</summary>
    internal const int MaskBits = 40;

    /// <summary>Fractional bits of the momentum, which the aggregator applies.</summary>
    internal const int MomentumBits = 8;

    /// <summary>With a ramp, oscillations shrink like steps^(-Friction / 2). More friction slows correlated features.</summary>
    private const int Friction = 14;

    /// <summary>A ramp's learning rate times the eigenvalue bound. It makes up for the friction, and is stable below 2.</summary>
    private const double RampRate = 1.75;

    /// <summary>Whether there is heavy-ball momentum (Polyak 1964), which grows from 0. The paper's method has none.</summary>
    internal bool RampsMomentum { get; init; }

    /// <summary>Integer bits of the largest residual that a mask hides: about 1,000 times the label bound.</summary>
    internal int ErrorBits => (int)Math.Ceiling(Math.Log2(LabelSize)) + 10;

    /// <summary>
    /// Training whose momentum is k / (k + 14) after k steps. The first steps settle the directions of high curvature without overshooting,
    /// and the later momentum accelerates the flat directions of correlated features.
    /// </summary>
    internal static RegressionOrder WithRamp(int columns, int steps, double rowSize, double labelSize) =>
        new(columns, steps, RampRate / rowSize, rowSize, labelSize) { RampsMomentum = true };

    /// <summary>The momentum of the step that follows a number of steps.</summary>
    internal double MomentumAfter(int steps) =>
        RampsMomentum ? Math.ScaleB((steps << MomentumBits) / (steps + Friction), -MomentumBits) : 0;

    /// <summary>Fractional bits of the weights after a number of steps.</summary>
    internal static int BitsAfter(int steps) => FirstBits + (FactorBits * steps);

    /// <summary>Rejects parameters that diverge or overflow the plaintext space, where wraparound would corrupt the model.</summary>
    /// <param name="key">The buyer's public key.</param>
    /// <param name="largestFirst">Largest magnitude of an initial weight.</param>
    /// <exception cref="ArgumentException">The parameters are infeasible.</exception>
    public void Check(PaillierPublicKey key, double largestFirst)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(Columns, 1);
        ArgumentOutOfRangeException.ThrowIfLessThan(Steps, 1);
        if (!(LabelSize > 0 && double.IsFinite(LabelSize)))
        {
            throw new ArgumentException("The label bound must be finite and above 0.").DueToInput();
        }

        if (!(StepLength > 0 && StepLength * RowSize <= 2))
        {
            throw new ArgumentException(
                FormattableString.Invariant(
                    $"A learning rate of {StepLength} may diverge. The eigenvalue bound {RowSize} allows up to {2 / RowSize:g3}."
                )
            ).DueToInput();
        }

        // With a stable learning rate, only the label term grows the weight norm. Momentum multiplies the bound by at most Steps.
        double longest =
            ((largestFirst * Math.Sqrt(Columns)) + (Steps * StepLength * Math.Sqrt(RowSize) * LabelSize))
            * (MomentumAfter(Steps) > 0 ? Steps : 1);
        long bits = BitsAfter(Steps) + Math.Max((long)Math.Ceiling(Math.Log2(longest + 1)), RowBits + ErrorBits + MaskBits) + 2;
        if (bits > key.N.GetBitLength())
        {
            long most = (key.N.GetBitLength() - (bits - (FactorBits * (long)Steps))) / FactorBits;
            throw new ArgumentException(
                $"{Steps} steps take a key of {bits} bits, and this one has {key.N.GetBitLength()}. Order {most} steps or fewer, or make a longer key."
            ).DueToInput();
        }
    }

    /// <summary>Encodes a value in fixed point with the given fractional bits.</summary>
    internal static BigInteger Scale(double value, int bits) => (BigInteger)Math.Round(Math.ScaleB(value, 50)) << (bits - 50);
}
