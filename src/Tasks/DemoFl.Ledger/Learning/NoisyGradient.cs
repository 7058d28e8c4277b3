using System.Security.Cryptography;
using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Ledger;

/// <summary>A data holder's gradient for one block: sampled, clipped and perturbed so that it costs the block's epsilon.</summary>
internal static class NoisyGradient
{
    /// <summary>An unbiased estimate of the clipped gradient sum over all examples.</summary>
    public static double[] Of(LedgerState state, Dataset examples)
    {
        var terms = state.Terms;
        bool samples = terms.Batch > 0 && terms.Batch < examples.Count;
        double rate = samples ? (double)terms.Batch / examples.Count : 1;
        double[] gradient = state.Network.GradientOn(samples ? Sample(examples, terms.Batch) : examples);
        if (terms.EpsilonAt(state.Height + 1) is > 0 and var epsilon)
        {
            // Replacing one example changes the sum by at most two clipped gradients, so sensitivity is 2 * Clip.
            new SphericalNoise(2 * terms.Clip / EpsilonOnSample(epsilon, rate)).AddTo(gradient, RandomNumberGenerator.Fill);
        }

        return samples ? Array.ConvertAll(gradient, value => value / rate) : gradient;
    }

    /// <summary>The standard deviation of each coordinate of one party's noise; 0 for an epsilon of 0, which means no noise.</summary>
    public static double StandardDeviation(LedgerTerms terms, double epsilon) =>
        epsilon > 0 ? 2 * terms.Clip / epsilon * Math.Sqrt(terms.Length + 1) : 0;

    /// <summary>
    /// Inverts amplification by sampling without replacement, epsilon = ln(1 + rate (exp(e) - 1)) (Balle, Barthe, Gaboardi 2018), in a
    /// form that cannot overflow.
    /// </summary>
    public static double EpsilonOnSample(double epsilon, double rate) =>
        epsilon + Math.Log(1 + (((1 / rate) - 1) * (1 - Math.Exp(-epsilon))));

    /// <summary>Amplification needs a secret sample, so the job's seed is not used.</summary>
    private static Dataset Sample(Dataset examples, int count)
    {
        int[] rows = [.. Enumerable.Range(0, examples.Count)];
        for (int i = 0; i < count; i++)
        {
            int other = RandomNumberGenerator.GetInt32(i, rows.Length);
            (rows[i], rows[other]) = (rows[other], rows[i]);
        }

        return examples.View(rows[..count]);
    }
}
