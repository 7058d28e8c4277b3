using DemoFl.Learning;
using DemoFl.Node;

namespace DemoFl.Measurements.Federations;

/// <summary>An embedded trainer that waits for a free core and uses only that one.</summary>
/// <param name="name">The party's name.</param>
/// <param name="data">Its examples.</param>
/// <param name="cores">Lets as many train at once as the machine has cores.</param>
/// <param name="begins">Called when training starts; an exception fails the party's round.</param>
internal sealed class PartyTrainer(string name, Dataset data, SemaphoreSlim cores, Action<RoundSpec> begins) : ITrainer
{
    private readonly EmbeddedTrainer _trainer = new(name, data, new SemaphoreSlim(1));

    public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation) => _trainer.ObjectionAsync(job, cancellation);

    public async Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
    {
        await cores.WaitAsync(cancellation);
        try
        {
            begins(spec);
            return await _trainer.TrainAsync(parameters, spec, cancellation);
        }
        finally
        {
            cores.Release();
        }
    }
}
