namespace DemoFl.Privacy;

/// <summary>
/// The Poisson-subsampled Gaussian mechanism for neighbours that differ by replacing one row. In the worst case the two rows' gradients
/// are opposite: P = (1 - q) N(0, s²) + q N(1, s²) and Q = (1 - q) N(0, s²) + q N(-1, s²) (Koskela, Jälkö, Honkela 2020).
/// </summary>
/// <param name="Rate">q, the probability that a row is in the sample; above 0 and below 1.</param>
/// <param name="Sigma">s, the noise's standard deviation divided by the clipping norm; at least <see cref="MinSigma"/>.</param>
internal readonly record struct SubsampledGaussian(double Rate, double Sigma)
{
    /// <summary>Below this, the losses overflow, and the release is accounted for as if every row were sampled.</summary>
    public const double MinSigma = 0.1;

    /// <summary>Outputs beyond this many standard deviations have a probability of 2e-28.</summary>
    private const double Reach = 11;

    /// <summary>The privacy loss distribution of one release.</summary>
    public LossGrid Losses()
    {
        double low = LossAt(-Reach * Sigma),
            high = LossAt(1 + (Reach * Sigma));
        double wanted = Math.Max(LossAt(Sigma) / (2 * LossGrid.Resolution), (high - low) / LossGrid.MaxPoints);
        double step = Math.Pow(2, Math.Ceiling(Math.Log2(wanted)));
        long first = (long)Math.Floor(low / step);
        double[] masses = new double[(long)Math.Ceiling(high / step) - first + 1];
        var above = TailsAbove(first * step);
        masses[0] = Math.Max(0, 1 - above.P);
        for (int i = 0; i + 1 < masses.Length; i++)
        {
            double loss = (first + i) * step;
            var next = TailsAbove(loss + step);
            double p = Math.Max(0, above.P - next.P);
            double q = above.Q - next.Q;

            // The split between the interval's two ends that keeps its probability under both P and Q.
            double excess = p - (q * Math.Exp(loss));
            double upper = Math.Clamp(excess / -double.ExpM1(-step), 0, p);
            masses[i] += p - upper;
            masses[i + 1] += upper;
            above = next;
        }

        return new LossGrid(step, first, masses, above.P);
    }

    /// <summary>ln(P(x) / Q(x)), which increases with x.</summary>
    private double LossAt(double x) => Math.Log(RelativeDensity(x) / RelativeDensity(-x));

    private double RelativeDensity(double x) => 1 - Rate + (Rate * Math.Exp((x - 0.5) / (Sigma * Sigma)));

    /// <summary>The probabilities of a larger loss, by the inverse of <see cref="LossAt"/>.</summary>
    private (double P, double Q) TailsAbove(double loss)
    {
        double odds = (1 - Rate) / Rate * Math.Exp(0.5 / (Sigma * Sigma));
        double x = Sigma * Sigma * ((loss / 2) + Math.Asinh(odds * Math.Sinh(loss / 2)));
        double unsampled = (1 - Rate) * GaussianCurve.Tail(x / Sigma);
        double sampledUnderP = Rate * GaussianCurve.Tail((x - 1) / Sigma);
        double sampledUnderQ = Rate * GaussianCurve.Tail((x + 1) / Sigma);
        return (unsampled + sampledUnderP, unsampled + sampledUnderQ);
    }
}
