using System.Security.Cryptography;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Ledger;

/// <summary>Byzantine party that sends pure noise, with a far larger norm than any gradient, to disrupt training.</summary>
/// <param name="place">Party index in the ledger's terms.</param>
/// <param name="key">Signing key.</param>
/// <param name="examples">The local dataset, which is ignored.</param>
/// <param name="fill">Source of random bytes; null for the system's generator.</param>
internal sealed class GarbageHolder(int place, IdentityKey key, Dataset examples, Action<Span<byte>>? fill = null)
    : Holder(place, key, examples)
{
    /// <summary>Standard deviation of each coordinate.</summary>
    private const double StandardDeviation = 200;

    /// <inheritdoc/>
    protected override double[] VectorFor(LedgerState state)
    {
        double[] noise = new double[state.Terms.Length];

        // Spherical noise has norm d * scale; Gaussian noise has norm sqrt(d) * standard deviation.
        new SphericalNoise(StandardDeviation / Math.Sqrt(noise.Length)).AddTo(noise, fill ?? RandomNumberGenerator.Fill);
        return noise;
    }
}
