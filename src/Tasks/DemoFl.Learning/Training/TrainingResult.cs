using DemoFl.Analytics.Evaluations;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// What local training reports beside the parameters. Loss and hits are those seen while training in the last epoch, each example judged
/// just before the step that it takes part in.
/// </summary>
/// <param name="SampleCount">C_i: the party's examples.</param>
/// <param name="LossSum">The sum of the model's losses; of cross-entropy, in nats, unless it was built for another.</param>
/// <param name="Correct">How many examples were classified correctly; 0 in regression.</param>
/// <param name="Evaluated">How many examples LossSum and Correct cover.</param>
internal sealed record TrainingResult(long SampleCount, double LossSum, long Correct, long Evaluated)
{
    /// <summary>Whether <see cref="Correct"/> was measured even if it is 0. A count above 0 is always taken as measured.</summary>
    public bool HasAccuracy { get; init; }

    /// <summary>How the metrics were measured.</summary>
    public MetricSource Source { get; init; }

    /// <summary>The trainer's own metrics. Only those that the job names leave the node.</summary>
    public ValueList<MetricSum> Metrics { get; init; }

    /// <summary>Accuracy times <see cref="Evaluated"/>, minus <see cref="Correct"/>, for a mean or a percentage.</summary>
    internal double AccuracyRemainder { get; init; }

    /// <summary>Whether the metrics are of the model as received, on the training data.</summary>
    internal bool IsAsReceived { get; init; }

    /// <summary>Whether the trainer has declared that its accuracy is a fraction.</summary>
    internal bool IsFraction { get; init; }

    /// <summary>What is known about the accuracy's unit.</summary>
    internal AccuracyUnit AccuracyUnit => AccuracyUnits.Of(Correct + AccuracyRemainder, Evaluated, IsFraction);

    /// <summary>Whether a trained model was validated with local tensors that have never been trained.</summary>
    internal bool HasUntrainedLocal { get; init; }

    /// <summary>Each example's scores and label, if an evaluation job wants them; otherwise null.</summary>
    internal ExampleScores? Scores { get; init; }

    /// <summary>Whether the update answers <see cref="RoundDetails.IsGradient"/>.</summary>
    internal bool IsGradient { get; init; }
}
