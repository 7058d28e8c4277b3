namespace DemoFl.Privacy;

/// <summary>
/// A privacy loss distribution (PLD) accountant (Sommer, Meiser, Mohammadi 2019). The privacy loss is the log-likelihood ratio of the
/// outputs with and without a row, and adds up under composition. Exact for Gaussian noise; pure-epsilon mechanisms are composed as their
/// worst case, and subsampled Gaussian ones numerically. Immutable.
/// </summary>
internal sealed class PrivacyLoss
{
    /// <summary>The discretisation interval. Losses are rounded up to it when different mechanisms are composed.</summary>
    private const double Step = 1.0 / 2048;

    /// <summary>Outcomes less likely than this count as infinite loss, which adds negligibly to delta.</summary>
    private const double Negligible = 1e-20;

    private readonly GaussianCurve _gaussian;

    /// <summary>The loss distribution of the pure and the subsampled mechanisms.</summary>
    private readonly (double Loss, double Probability)[] _others;
    private readonly double _infiniteMass;

    private PrivacyLoss(double squares, (double, double)[] others, double infiniteMass)
    {
        _gaussian = new GaussianCurve(Math.Sqrt(squares));
        _others = others;
        _infiniteMass = infiniteMass;
    }

    /// <summary>Composes these releases.</summary>
    public static PrivacyLoss Of(params IReadOnlyCollection<PrivacySpending> spent)
    {
        // Gaussian mechanisms compose to a single one whose shift is the root of the sum of squared shifts.
        var gaussians = spent.Where(s => s is { IsGaussian: true, SampleRate: null });
        double squares = gaussians.Sum(s => s.Times / (s.Parameter * s.Parameter));

        double infiniteMass = 0;
        (double Loss, double Probability)[] others = [(0, 1)];
        List<LossGrid> sampled = [];
        foreach (var spending in spent)
        {
            if (spending is { SampleRate: { } rate, Times: > 0 })
            {
                var mechanism = new SubsampledGaussian(rate, 2 * spending.Parameter);
                sampled.Add(mechanism.Losses().Repeat(spending.Times));
            }
        }

        if (sampled.Count > 0)
        {
            var all = sampled.Aggregate((some, more) => some.Compose(more));
            others = all.Points;
            infiniteMass = all.InfiniteMass;
        }

        foreach (var pure in spent.Where(s => !s.IsGaussian))
        {
            others = Sum(others, LossesOf(pure), ref infiniteMass);
        }

        return new PrivacyLoss(squares, others, infiniteMass);
    }

    /// <summary>Delta for an epsilon of 0 or more.</summary>
    public double DeltaAt(double epsilon) => _infiniteMass + _others.Sum(o => o.Probability * _gaussian.DeltaAt(epsilon - o.Loss));

    /// <summary>The smallest epsilon for a delta above 0.</summary>
    public double EpsilonAt(double delta)
    {
        double low = 0,
            high = 1;
        if (DeltaAt(0) <= delta)
        {
            return 0;
        }

        if (_infiniteMass >= delta)
        {
            return double.PositiveInfinity;
        }

        while (DeltaAt(high) > delta)
        {
            low = high;
            high = 2 * high;
        }

        while (high - low > 1e-9 * high)
        {
            double middle = (low + high) / 2;
            (low, high) = DeltaAt(middle) > delta ? (middle, high) : (low, middle);
        }

        return high;
    }

    /// <summary>
    /// Randomised response is the worst pure-epsilon mechanism (Kairouz, Oh, Viswanath 2015). Each release loses +epsilon or, less often,
    /// -epsilon, so the total is binomial.
    /// </summary>
    private static (double Loss, double Probability)[] LossesOf(PrivacySpending pure)
    {
        double epsilon = pure.Parameter;
        int times = checked((int)pure.Times);
        double share = 1 / (1 + Math.Exp(-epsilon)),
            logarithm = times * Math.Log(share);
        var losses = new (double, double)[times + 1];
        for (int gains = 0; gains <= times; gains++)
        {
            losses[gains] = ((times - (2.0 * gains)) * epsilon, Math.Exp(logarithm));
            logarithm += Math.Log((times - gains) / (gains + 1.0)) - epsilon;
        }

        return losses;
    }

    private static (double Loss, double Probability)[] Sum(
        (double Loss, double Probability)[] some,
        (double Loss, double Probability)[] more,
        ref double infiniteMass
    )
    {
        if (some.Length == 1)
        {
            return more;
        }

        var sums = new Dictionary<long, double>();
        foreach (var (loss, probability) in some)
        {
            foreach (var other in more)
            {
                long bucket = (long)Math.Ceiling((loss + other.Loss) / Step);
                sums[bucket] = sums.GetValueOrDefault(bucket) + (probability * other.Probability);
            }
        }

        infiniteMass += sums.Values.Where(p => p < Negligible).Sum();
        return [.. sums.Where(s => s.Value >= Negligible).Select(s => (s.Key * Step, s.Value))];
    }
}
