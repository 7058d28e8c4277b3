using System.Security.Cryptography;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Simulates <see cref="PrivateTraining"/> in process, without masks or leaders, to measure the effect of its noise. Thread-safe.
/// </summary>
internal static class PrivateRehearsal
{
    private const int BytesAhead = 4096;

    /// <summary>Returns the trained parameters.</summary>
    /// <param name="model">The model architecture.</param>
    /// <param name="start">The initial parameters.</param>
    /// <param name="parties">Each party's rows.</param>
    /// <param name="terms">The run's noise parameters.</param>
    /// <param name="rate">The learning rate.</param>
    /// <param name="sources">The number of leaders that each add full noise to every sum; 0 for no noise.</param>
    /// <param name="cancellation">Aborts the simulation.</param>
    public static float[] Train(
        Model model,
        ReadOnlySpan<float> start,
        IReadOnlyList<Dataset> parties,
        NoiseTerms terms,
        double rate,
        int sources,
        CancellationToken cancellation = default
    )
    {
        var rounds = new PrivateRounds(model, terms);
        var noise = new DiscreteGaussian(terms.Deviation);
        var draws = new RandomDraws(RandomNumberGenerator.Fill, BytesAhead);
        float[] parameters = start.ToArray();
        for (var round = new Round(1); round.Value <= (ulong)terms.Rounds; round = round.Next)
        {
            long[] sum = parties.AsParallel().WithCancellation(cancellation).Select(rows => AnswerOf(round, rows)).Aggregate(Sum);
            for (int i = 0; i < sum.Length; i++)
            {
                for (int source = 0; source < sources; source++)
                {
                    sum[i] += noise.Draw(draws);
                }
            }

            rounds.Take(round, sum, rate, sources, parameters);
        }

        return parameters;

        long[] AnswerOf(Round round, Dataset rows)
        {
            long[] answer = new long[rounds.Length];
            rounds.AddTo(round, parameters, rows, answer, cancellation);
            return answer;
        }
    }

    private static long[] Sum(long[] one, long[] other)
    {
        long[] sum = new long[one.Length];
        for (int i = 0; i < sum.Length; i++)
        {
            sum[i] = one[i] + other[i];
        }

        return sum;
    }
}
