using DemoFl.Learning;
using DemoFl.Node;

namespace DemoFl.Measurements.Federations;

/// <summary>Leaves the model as it is, so that a round is nothing but the protocol.</summary>
/// <param name="length">Simulated training time, without CPU use; <see cref="Timeout.InfiniteTimeSpan"/> holds a round open.</param>
internal sealed class IdleTrainer(TimeSpan length = default) : ITrainer
{
    /// <summary>Called when the node checks the job, right after admission.</summary>
    public Action Asked { get; init; } = () => { };

    /// <summary>Whether the first value decreases. Exact averaging dithers only a tensor that has changed.</summary>
    public bool Moves { get; init; }

    public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation)
    {
        Asked();
        return Task.FromResult<string?>(null);
    }

    public async Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
    {
        await Task.Delay(length, cancellation);
        if (Moves)
        {
            parameters.Span[0] -= 0.001f;
        }

        return new TrainingResult(SampleCount: 100, LossSum: 0, Correct: 0, Evaluated: 0);
    }
}
