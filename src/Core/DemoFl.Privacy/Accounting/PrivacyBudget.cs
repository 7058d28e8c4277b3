namespace DemoFl.Privacy;

/// <summary>
/// A differential privacy budget: one row changes the probability of any outcome by at most a factor of exp(<paramref name="Epsilon"/>),
/// plus <paramref name="Delta"/>.
/// </summary>
/// <param name="Epsilon">Above 0.</param>
/// <param name="Delta">Above 0 and below 1.</param>
internal readonly record struct PrivacyBudget(double Epsilon, double Delta)
{
    /// <summary>The default lifetime budget of a dataset.</summary>
    public static PrivacyBudget Usual { get; } = new(10, 1e-5);

    /// <summary>Whether an epsilon is within the budget, up to the precision of <see cref="PrivacyLoss.EpsilonAt"/>.</summary>
    internal bool Covers(double epsilon) => epsilon <= Epsilon * (1 + 1e-8);

    /// <summary>Calibrates the smallest Gaussian noise that keeps this many releases within the budget.</summary>
    /// <returns>The noise multiplier: the standard deviation divided by the L2 sensitivity.</returns>
    public double NoiseFor(long answers)
    {
        // Bisect for a single release, since delta falls as noise grows. n releases then need sqrt(n) times that noise.
        double low = 0,
            high = 1;
        while (new GaussianCurve(1 / high).DeltaAt(Epsilon) > Delta)
        {
            low = high;
            high = 2 * high;
        }

        while (high - low > 1e-12 * high)
        {
            double middle = (low + high) / 2;
            (low, high) = new GaussianCurve(1 / middle).DeltaAt(Epsilon) > Delta ? (middle, high) : (low, middle);
        }

        return high * Math.Sqrt(answers);
    }
}
