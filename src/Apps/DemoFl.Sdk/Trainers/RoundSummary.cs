using DemoFl.V1;

namespace DemoFl.Sdk;

/// <summary>A party's figures from training or evaluation. The server sees only their sums over all parties.</summary>
public sealed class RoundSummary(long examples, double loss)
{
    /// <summary>The number of the party's examples, which is its weight in the average. Count each once, whatever the epochs.</summary>
    public long Examples => examples;

    /// <summary>The mean loss of an example.</summary>
    public double Loss => loss;

    /// <summary>The fraction of right answers, from 0 to 1; null if there is no such thing.</summary>
    public double? Accuracy { get; init; }

    /// <summary>Up to 16 further metrics. For those in the job's <c>metrics</c>, the history has total sum over total count.</summary>
    public IDictionary<string, (double Sum, double Count)> Metrics { get; } = new Dictionary<string, (double, double)>();

    /// <summary>Each validation example's scores, which are read only if <see cref="RoundPlan.WantsScores"/>.</summary>
    public ClassScores? Scores { get; init; }

    /// <summary>The node checks the values, because only it knows whether differential privacy forbids declining the round.</summary>
    internal TrainSummary ToWire(bool isEvaluation)
    {
        if (Examples == 0)
        {
            return new TrainSummary { HeldOut = isEvaluation };
        }

        // A percentage travels in the remainder alone.
        bool isFraction = Accuracy is >= 0 and <= 1;
        double accuracySum = Accuracy * Examples ?? 0;
        long correct = isFraction ? (long)Math.Round(accuracySum) : 0;
        return new TrainSummary
        {
            SampleCount = Examples,
            Evaluated = Examples,
            LossSum = Loss * Examples,
            Correct = correct,
            AccuracyRemainder = accuracySum - correct,
            HasAccuracy = isFraction,
            IsFraction = isFraction,
            HeldOut = isEvaluation,
            InTraining = !isEvaluation,
            Scores = Scores?.Message,
            Metrics =
            {
                Metrics.Select(metric => new Metric
                {
                    Name = metric.Key,
                    Sum = metric.Value.Sum,
                    Count = metric.Value.Count,
                }),
            },
        };
    }
}
