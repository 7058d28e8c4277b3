using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Node;

/// <summary>Trains with the library's own models on a data set in memory.</summary>
/// <param name="name">The party's name.</param>
/// <param name="data">Its examples.</param>
/// <param name="turns">A place for each core that the parties of a process may train on: who trains has one, and borrows those that nobody wants.</param>
internal sealed class EmbeddedTrainer(string name, Dataset data, SemaphoreSlim turns) : ITrainer, IAnswersSubjects, IValidator
{
    private LocalParty? _party;

    /// <summary>What training with differential privacy may tell of the examples, and where it is written down; null where nobody adds it up.</summary>
    public SpendingRule? Spending { get; init; }

    /// <summary>Examples for evaluation rounds, which are not trained on; or null.</summary>
    public Dataset? Validation { get; init; }

    /// <inheritdoc/>
    public bool HasValidationData => Validation is { Count: > 0 };

    /// <inheritdoc/>
    public IReadOnlyDictionary<string, IPartySubject> Subjects { get; private set; } = new Dictionary<string, IPartySubject>();

    /// <inheritdoc/>
    public Task<string?> ObjectionAsync(JobTerms job, CancellationToken cancellation) => Task.FromResult(Objection(job));

    /// <summary>Says what keeps this trainer from doing the job, or null.</summary>
    public string? Objection(JobTerms job)
    {
        // What a reader has scaled by this party's own mean and deviation would change with every row.
        if ((job.Noise is null ? data : data.Unscaled) is not { } examples)
        {
            return "the federation trains with differential privacy, and this node's columns are scaled by all of their rows; leave scale=standard out of --data";
        }

        (_party, string? objection) = LocalParty.For(job.Model, job.Input, job.Classes, job.Dimension, examples, job.Table);
        Subjects = _party is null || job.Noise is null
            ? new Dictionary<string, IPartySubject>()
            : new() { [PrivateTraining.Subject] = _party.Private() };
        return objection;
    }

    /// <inheritdoc/>
    public Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation) =>
        InTurnAsync(party => party.Answer(parameters.Span, spec, name, turns, cancellation), cancellation);

    /// <inheritdoc/>
    public Task<TrainingResult> EvaluateAsync(ReadOnlyMemory<float> parameters, RoundSpec spec, CancellationToken cancellation) =>
        InTurnAsync(party => party.Evaluate(parameters.Span, Validation!, cancellation), cancellation);

    private async Task<TrainingResult> InTurnAsync(Func<LocalParty, TrainingResult> work, CancellationToken cancellation)
    {
        var party = _party ?? throw new InvalidOperationException("The trainer has not seen the job's terms.");

        // The nodes of one process take turns, so that a laptop is not asked for a thread per party.
        await turns.WaitAsync(cancellation);
        try
        {
            return await HeavyWork.OnThreadOfItsOwn(() => work(party));
        }
        finally
        {
            turns.Release();
        }
    }
}
