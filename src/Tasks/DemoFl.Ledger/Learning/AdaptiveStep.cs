using System.Collections.Immutable;
using DemoFl.Learning;

namespace DemoFl.Ledger;

/// <summary>
/// The step of <see cref="LearningRateSchedule.Adaptive"/>: Adam with Nesterov momentum, whose size does not depend on the number of rows.
/// It reads only the terms and the blocks, so it costs no privacy. Every constant is part of the ledger's format, and every operation is
/// correctly rounded, so all processors get the same bits.
/// </summary>
/// <param name="Means">The moving average of each parameter's gradient.</param>
/// <param name="Squares">The moving average of its square.</param>
/// <param name="Mass">The total weight in those averages, which rises from 0 to 1.</param>
internal sealed record AdaptiveStep(double[] Means, double[] Squares, double Mass)
{
    private const double Decay = 0.9;

    /// <summary>Without better knowledge, bounds are taken to lie this many standard deviations from their midpoint.</summary>
    public const double BoundWidth = 4;

    /// <summary>A gradient of this many standard deviations of the privacy noise makes half a step.</summary>
    private const double NoiseDamping = 4;

    /// <summary>The longest vector under the rule <c>nearest</c>, as a multiple of the block's median L2 norm.</summary>
    private const double MaxNormRatio = 2;

    public static AdaptiveStep Begin(LedgerTerms terms) => new(new double[terms.Length], new double[terms.Length], 0);

    /// <summary>Applies the rule. <c>nearest</c> admits garbage near the optimum, so long vectors are clipped first.</summary>
    public static RuleOutcome Aggregate(LedgerRule rule, ImmutableArray<long>[] vectors)
    {
        if (rule.Kind != RuleKind.Nearest)
        {
            return rule.Of(vectors);
        }

        double[] norms = Array.ConvertAll(vectors, NormOf);
        double limit = MaxNormRatio * norms.Order().ElementAt(norms.Length / 2);
        return rule.Of([.. vectors.Zip(norms, (vector, norm) => norm > limit ? Scaled(vector, limit / norm) : vector)]);
    }

    /// <summary>The averages and the fixed-point parameters after a block, from 1.</summary>
    public (AdaptiveStep Step, long[] Parameters) Next(LedgerTerms terms, long block, long[] parameters, RuleOutcome aggregate)
    {
        var next = Begin(terms) with { Mass = Average(Mass, 1) };
        long[] moved = new long[parameters.Length];
        double noise = NoisyGradient.StandardDeviation(terms, terms.EpsilonAt(block)) / Math.Sqrt(terms.DataHolders);
        double floor = (NoiseDamping * noise) + (1 / VectorUnits.OfGradient);
        int[] widths = terms.Widths;
        for (int layer = 0, i = 0; layer + 1 < widths.Length; layer++)
        {
            double[] scales = ScalesOf(widths[layer] + 1, layer == 0 && !terms.Standardises ? terms.BoundedColumns : []);
            double rate = terms.RateSchedule.At(block, terms.LearningRate) / Math.Sqrt(scales.Length);
            for (int unit = 0; unit < widths[layer + 1]; unit++)
            {
                for (int input = 0; input < scales.Length; input++, i++)
                {
                    bool isBias = input == widths[layer];
                    double penalty = isBias ? 0 : terms.L2Penalty / (scales[input] * scales[input]);
                    double weight = parameters[i] / VectorUnits.OfParameter;
                    double gradient = (aggregate.Sum[i] / VectorUnits.OfGradient / aggregate.Count) + (penalty * weight);
                    next.Means[i] = Average(Means[i], gradient);
                    next.Squares[i] = Average(Squares[i], gradient * gradient);
                    double direction = Average(next.Means[i], gradient) / (Math.Sqrt(next.Squares[i] / next.Mass) + floor);
                    moved[i] = parameters[i] - (long)Math.Round(rate * scales[input] * direction * VectorUnits.OfParameter);
                }
            }
        }

        return (next, moved);
    }

    private static double Average(double earlier, double value) => (Decay * earlier) + ((1 - Decay) * value);

    private static double[] ScalesOf(int inputs, ImmutableArray<int> bounded)
    {
        double[] scales = [.. Enumerable.Repeat(1.0, inputs)];
        foreach (int column in bounded)
        {
            scales[column] = BoundWidth;
        }

        return scales;
    }

    private static double NormOf(ImmutableArray<long> vector)
    {
        double squares = 0;
        foreach (long value in vector)
        {
            squares += (double)value * value;
        }

        return Math.Sqrt(squares);
    }

    private static ImmutableArray<long> Scaled(ImmutableArray<long> vector, double factor) =>
        ImmutableArray.CreateRange(vector, value => (long)Math.Round(value * factor));
}
