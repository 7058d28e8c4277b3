using System.Collections.Immutable;

namespace DemoFl.Privacy;

/// <summary>The privacy cost of repeated releases by one mechanism on the same rows.</summary>
/// <param name="IsGaussian">True for the Gaussian mechanism, false for a pure-epsilon mechanism.</param>
/// <param name="Parameter">The Gaussian standard deviation at L2 sensitivity 1, or otherwise epsilon.</param>
/// <param name="Times">The number of releases, each with independent noise.</param>
internal readonly record struct PrivacySpending(bool IsGaussian, double Parameter, long Times)
{
    /// <summary>The Poisson sampling rate of a Gaussian release; null if it covers all rows.</summary>
    internal double? SampleRate { get; private init; }

    /// <summary>Releases with Gaussian noise.</summary>
    /// <param name="noise">The noise multiplier: the standard deviation divided by the L2 sensitivity.</param>
    /// <param name="times">The number of releases.</param>
    public static PrivacySpending Gaussian(double noise, long times = 1) => new(true, noise, times);

    /// <summary>Releases with pure differential privacy (delta = 0).</summary>
    public static PrivacySpending Pure(double epsilon, long times = 1) => new(false, epsilon, times);

    /// <summary>Releases of a sum over a secret Poisson sample, with Gaussian noise.</summary>
    /// <param name="noise">The standard deviation divided by the replace-one sensitivity, which is twice the clipping norm.</param>
    /// <param name="rate">The probability that a row is sampled, above 0 and up to 1.</param>
    /// <param name="times">The number of releases, each with a fresh sample.</param>
    internal static PrivacySpending Subsampled(double noise, double rate, long times) =>
        new(true, noise, times) { SampleRate = rate < 1 && 2 * noise >= SubsampledGaussian.MinSigma ? rate : null };

    /// <summary>
    /// The entries as a disclosure log stores them. A subsampled release has a negated parameter, and is followed by its negated rate with
    /// zero releases.
    /// </summary>
    internal static ImmutableArray<PrivacySpending> ToStored(ImmutableArray<PrivacySpending> spent)
    {
        List<PrivacySpending> stored = [];
        foreach (var spending in spent)
        {
            if (spending.SampleRate is { } rate)
            {
                stored.Add(Gaussian(-spending.Parameter, spending.Times));
                stored.Add(Gaussian(-rate, 0));
            }
            else
            {
                stored.Add(spending);
            }
        }

        return [.. stored];
    }

    /// <summary>The inverse of <see cref="ToStored"/>.</summary>
    internal static ImmutableArray<PrivacySpending> FromStored(ImmutableArray<PrivacySpending> stored)
    {
        List<PrivacySpending> spent = [];
        for (int i = 0; i < stored.Length; i++)
        {
            var entry = stored[i];
            if (entry is { Parameter: < 0, Times: > 0 })
            {
                double rate = -stored[i + 1].Parameter;
                spent.Add(Subsampled(-entry.Parameter, rate, entry.Times));
            }
            else if (entry.Times > 0)
            {
                spent.Add(entry);
            }
        }

        return [.. spent];
    }

    /// <summary>Adds this cost to earlier ones, keeping one entry per mechanism.</summary>
    internal ImmutableArray<PrivacySpending> AddedTo(ImmutableArray<PrivacySpending> earlier)
    {
        var mechanism = this with { Times = 0 };
        int same = earlier.IndexOf(earlier.FirstOrDefault(s => s with { Times = 0 } == mechanism));
        if (Times == 0)
        {
            return earlier;
        }

        if (same < 0)
        {
            return earlier.Add(this);
        }

        return earlier.SetItem(same, earlier[same] with { Times = checked(earlier[same].Times + Times) });
    }
}
