using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Relay;

namespace DemoFl.Measurements.Federations;

/// <summary>A federation in this process whose parties train.</summary>
internal static class TrainingFederation
{
    /// <summary>Runs a job to its end.</summary>
    /// <param name="job">The job.</param>
    /// <param name="parts">The examples of each party, which are called node-0, node-1 and so on.</param>
    /// <param name="begins">Called when a party starts training; an exception fails the party's round.</param>
    /// <param name="watch">Observes the server's rounds.</param>
    /// <param name="cancellation">Ends it.</param>
    /// <exception cref="MeasurementException">It did not succeed.</exception>
    public static async Task RunAsync(
        Job job,
        IReadOnlyList<Dataset> parts,
        Action<int, RoundSpec> begins,
        Watch watch,
        CancellationToken cancellation
    )
    {
        using var cores = new SemaphoreSlim(Environment.ProcessorCount);
        var trainers = parts
            .Index()
            .ToDictionary(
                p => $"node-{p.Index}",
                ITrainer (p) => new PartyTrainer($"node-{p.Index}", p.Item, cores, spec => begins(p.Index, spec))
            );
        if (await LocalFederation.RunAsync(job, trainers, watch, cancellation) is { } failure)
        {
            throw new MeasurementException($"The run failed: {failure}");
        }
    }
}
