namespace DemoFl.Protocol;

/// <summary>The unit of differential privacy.</summary>
internal enum PrivacyUnit
{
    /// <summary>One row: neighbouring datasets differ by replacing a row. The row count is public.</summary>
    Record = 1,

    /// <summary>All of a party's rows together.</summary>
    Owner = 2,
}

/// <summary>
/// A run's differential privacy parameters. Every round request includes them, so that leaders add the noise that parties expect.
/// </summary>
/// <param name="Deviation">
/// Standard deviation of the discrete Gaussian noise that each leader adds to each value of its sum, in ring units.
/// </param>
/// <param name="Rounds">
/// The last round that parties answer. Aborted rounds count, since they may disclose as much as committed ones.
/// </param>
/// <param name="Clip">The L2 norm that gradients are clipped to.</param>
/// <param name="Unit">Whether gradients are clipped per row or per owner.</param>
internal sealed record NoiseTerms(uint Deviation, int Rounds, double Clip, PrivacyUnit Unit)
{
    /// <summary>Number of initial rounds that estimate the column centres used in training.</summary>
    public int Middles { get; init; }

    /// <summary>The smallest <see cref="SampleRate"/>.</summary>
    public const double MinSampleRate = 0.000_1;

    /// <summary>The settings of external trainers; null unless the model is external.</summary>
    public TrainerPlan? Plan { get; init; }

    /// <summary>The probability that a row is in a round's secret Poisson sample. Below 1 only with a <see cref="Plan"/>.</summary>
    public double SampleRate { get; init; } = 1;

    internal CanonicalWriter AddTo(CanonicalWriter writer)
    {
        var written = writer.UInt64(Deviation).Int32(Rounds).Double(Clip).Int32((int)Unit).Int32(Middles);
        return Plan?.AddTo(written).Double(SampleRate) ?? written;
    }
}
