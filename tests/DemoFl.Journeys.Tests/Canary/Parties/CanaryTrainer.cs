using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Protocol;

namespace DemoFl.Canary.Tests.Parties;

/// <summary>
/// When it is let, changes nothing but the pattern's coordinates, and prints the pattern. Other updates are random: the later ones, and
/// with exact averaging the first, which is trained before its scale is known.
/// </summary>
internal sealed class CanaryTrainer(TextWriter output, SemaphoreSlim turns) : ITrainer
{
    // Kept, so that the owner's memory holds it in every form, whatever the node clears and the collector moves.
    private Pattern? _written;

    public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation) => Task.FromResult<string?>(null);

    public async Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
    {
        var result = RandomUpdate.Result(spec);
        if (_written is not null || spec.Details is { IsExact: true, Limits.Count: 0 })
        {
            RandomUpdate.AddTo(parameters.Span);
            return result;
        }

        await turns.WaitAsync(cancellation);
        _written = spec.Details is { IsExact: true, Limits: var limits }
            ? Pattern.Write(parameters.Span, Random.Shared, result.SampleCount, limits[0])
            : Pattern.Write(parameters.Span, Random.Shared);
        await output.WriteLineAsync($"{_written}", CancellationToken.None);
        await output.FlushAsync(cancellation);
        return result;
    }
}
