using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Rounds;

/// <summary>
/// The Gaussian mechanism for any task. Every answer is scaled to one fixed sensitivity, so the round request alone determines its privacy
/// cost. Each leader adds the full noise, and only one leader's noise is accounted for, because the server and the others may collude.
/// </summary>
internal static class GaussianRounds
{
    /// <summary>The L2 sensitivity of an answer under replacement of one row, in ring units.</summary>
    public const int Sensitivity = 1 << 19;

    /// <summary>The smallest noise that keeps a job within its budget; null if it is too large to sample.</summary>
    /// <param name="budget">The job's total.</param>
    /// <param name="rounds">The rounds that share the budget equally.</param>
    /// <param name="blankRounds">Initial rounds that parties answer with a <see cref="BlankAnswer"/>.</param>
    public static NoiseTerms? Calibrate(PrivacyBudget budget, int rounds, int blankRounds = 0) =>
        Math.Ceiling(budget.NoiseFor(rounds) * Sensitivity) is <= DiscreteGaussian.MostDeviation and var deviation
            ? new NoiseTerms((uint)deviation, blankRounds + rounds, Clip: 1, PrivacyUnit.Record)
            : null;

    /// <summary>The standard deviation of all leaders' noise on one value of the sum, in ring units.</summary>
    public static double Deviation(NoiseTerms noise, int leaders) => noise.Deviation * Math.Sqrt(leaders);

    /// <summary>The privacy cost of answering this many rounds.</summary>
    public static PrivacySpending Cost(NoiseTerms noise, long rounds) =>
        PrivacySpending.Subsampled((double)noise.Deviation / Sensitivity, noise.SampleRate, rounds);

    /// <summary>Lowers noise that suffices without sampling to the smallest that suffices at this sampling rate.</summary>
    public static NoiseTerms Amplify(NoiseTerms noise, double sampleRate, PrivacyBudget budget)
    {
        // The search stops at 0.01 %, so that the last bits of a platform's exp() do not change a resumed run's noise.
        uint low = 0;
        var enough = noise with { SampleRate = sampleRate };
        while (enough.Deviation - low > 1 + (enough.Deviation / 10_000))
        {
            var middle = enough with { Deviation = low + ((enough.Deviation - low) / 2) };
            bool suffices = PrivacyLoss.Of(Cost(middle, middle.Rounds)).DeltaAt(budget.Epsilon) <= budget.Delta;
            (low, enough) = suffices ? (low, middle) : (middle.Deviation, enough);
        }

        // At a rate close to 1, the numerical bound can be looser than the exact one without sampling.
        return enough.Deviation < noise.Deviation ? enough : noise;
    }
}
