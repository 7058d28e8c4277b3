using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>
/// FLTrust (Cao et al. 2021): weights each vector by its cosine similarity to a trusted vector, clipped at 0, after rescaling it to the
/// trusted vector's norm.
/// </summary>
internal static class TrustScores
{
    /// <summary>Aggregates the vectors. The result is zero if none has a positive trust score.</summary>
    /// <param name="vectors">One or more vectors of equal length.</param>
    /// <param name="trusted">The trusted vector, of the same length.</param>
    public static RuleOutcome Apply(ImmutableArray<long>[] vectors, ImmutableArray<long> trusted)
    {
        double[] scores = new double[vectors.Length],
            norms = new double[vectors.Length];
        double trustedNorm = Math.Sqrt(Dot(trusted, trusted));
        Parallel.For(0, vectors.Length, v =>
        {
            norms[v] = Math.Sqrt(Dot(vectors[v], vectors[v]));
            if (norms[v] > 0 && trustedNorm > 0)
            {
                double cosine = Dot(vectors[v], trusted) / (norms[v] * trustedNorm);
                scores[v] = Math.Max(0, cosine);
            }
        });

        double all = scores.Sum();
        double[] sum = new double[trusted.Length];
        for (int v = 0; v < vectors.Length; v++)
        {
            double share = scores[v] > 0 ? scores[v] / all * (trustedNorm / norms[v]) : 0;
            var values = vectors[v].AsSpan();
            for (int i = 0; i < sum.Length && share > 0; i++)
            {
                sum[i] += share * values[i];
            }
        }

        long[] rounded = Array.ConvertAll(sum, value => (long)Math.Round(value));
        var untrusted = Enumerable.Range(0, vectors.Length).Where(v => scores[v] == 0);
        return new RuleOutcome(rounded, 1, [.. untrusted]);
    }

    // Summed sequentially, for bit-identical results.
    private static double Dot(ImmutableArray<long> one, ImmutableArray<long> other)
    {
        double sum = 0;
        for (int i = 0; i < one.Length; i++)
        {
            sum += (double)one[i] * other[i];
        }

        return sum;
    }
}
