using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Ledger;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>A Byzantine party that sends Gaussian noise instead of its gradient.</summary>
/// <param name="index">Its index in the ledger's terms.</param>
/// <param name="key">Its signing key.</param>
/// <param name="examples">Ignored.</param>
/// <param name="sigma">The standard deviation of the noise.</param>
/// <param name="isColluding">Whether all Byzantine parties send the same vector in every block.</param>
internal sealed class NoiseAttacker(int index, IdentityKey key, Dataset examples, double sigma, bool isColluding)
    : Holder(index, key, examples)
{
    protected override double[] VectorFor(LedgerState state)
    {
        var random = new Random(isColluding ? 1 : HashCode.Combine(Place, state.Height));
        double[] vector = new double[state.Terms.Length];
        for (int i = 0; i < vector.Length; i++)
        {
            vector[i] = Gaussian.Draw(random, sigma);
        }

        return vector;
    }
}
