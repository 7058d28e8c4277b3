using DemoFl.Node;
using DemoFl.Protocol;

namespace DemoFl.Tests;

/// <summary>Adds 1 to the first weight in every round. Its validation loss is least at 2.</summary>
internal sealed class ValidatingTrainer(int count, MetricSource source, bool validates) : ITrainer, IValidator
{
    /// <summary>As large as a squared error of house prices.</summary>
    public const double LossUnit = 1e10;

    public bool HasValidationData => validates;

    public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation) => Task.FromResult<string?>(null);

    public Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
    {
        var received = Measure(parameters.Span[0]++) with { Source = source };
        return Task.FromResult(source == MetricSource.Training ? received with { LossSum = 0 } : received);
    }

    public Task<TrainingResult> EvaluateAsync(ReadOnlyMemory<float> parameters, RoundSpec spec, CancellationToken cancellation) =>
        Task.FromResult(Measure(parameters.Span[0]));

    private TrainingResult Measure(float weight) =>
        new(count, count * LossUnit * Math.Pow(weight - 2, 2), 0, count)
        {
            Metrics = new([new MetricSum("dice", weight, count), new MetricSum("unlisted", 1, 1)]),
        };
}
