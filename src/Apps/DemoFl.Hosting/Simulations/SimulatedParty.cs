using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Rounds;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Hosting.Simulations;

/// <summary>A party's trainer with the handlers that its node would have.</summary>
internal sealed class SimulatedParty(string name, ITrainer trainer) : IValidator
{
    private TaskHandlers? _handlers;
    private PartyFigures? _figures;

    /// <inheritdoc cref="TableTrainer.HasSeenHeldOutRows"/>
    public bool HasSeenHeldOutRows => trainer is TableTrainer { HasSeenHeldOutRows: true };

    public bool HasValidationData => trainer is IValidator { HasValidationData: true };

    /// <summary>Reads the party's table, or describes the job to its trainer.</summary>
    /// <param name="terms">The job.</param>
    /// <param name="tasks">The handlers of the job's task, unless that is training.</param>
    /// <param name="spares">The pool of vectors.</param>
    /// <param name="cancellation">Ends the wait for the trainer.</param>
    /// <exception cref="CliException">The party cannot do the job.</exception>
    public async Task JoinAsync(
        SimulationTerms terms,
        Dictionary<string, IPartySubject> tasks,
        SpareVectors spares,
        CancellationToken cancellation
    )
    {
        if (terms.Job.HasWeights && await ObjectionAsync(terms, cancellation) is { } objection)
        {
            throw new CliException($"{name} does not take part: {objection.TrimEnd('.')}.", ExitCode.Refused);
        }

        var watch = new TrainingWatch();
        var training = new TrainingParty(TrainAsync, watch, spares)
        {
            Tensors = terms.Job.Tensors,
            Validator = this,
            IsRepeatable = terms.IsRepeatable,
            Dither = new UpdateDither(DitherSource.Seeded, name),
        };
        foreach (
            var (subject, handler) in (trainer as IAnswersSubjects)?.Subjects ?? Enumerable.Empty<KeyValuePair<string, IPartySubject>>()
        )
        {
            tasks[subject] = handler;
        }

        tasks[RollCall.Subject] = new RollCall(watch);
        _handlers = new TaskHandlers(terms.Job, training, tasks);
    }

    /// <exception cref="NoAnswerException">The party's trainer cannot answer such a round.</exception>
    public IPartySubject SubjectOf(RoundOrder order) =>
        _handlers!.Of(order) ?? throw new NoAnswerException($"its trainer cannot answer a round of {order.Handler()}; give it a table");

    /// <summary>The figures of the party's last training or validation, once; null if there are none.</summary>
    public PartyFigures? TakeFigures() => Interlocked.Exchange(ref _figures, null);

    public async Task<TrainingResult> EvaluateAsync(ReadOnlyMemory<float> parameters, RoundSpec spec, CancellationToken cancellation)
    {
        var result = await ((IValidator)trainer).EvaluateAsync(parameters, spec, cancellation);
        _figures = PartyFigures.Of(name, spec, result);
        return result;
    }

    private async Task<TrainingResult> TrainAsync(Memory<float> parameters, RoundSpec spec, CancellationToken cancellation)
    {
        var result = await trainer.TrainAsync(parameters, spec, cancellation);
        _figures = PartyFigures.Of(name, spec, result);
        return result;
    }

    private async Task<string?> ObjectionAsync(SimulationTerms terms, CancellationToken cancellation)
    {
        try
        {
            if (trainer is TableTrainer table)
            {
                await table.ReadAsync(terms.Job, terms.Run, terms.IsAudited ? ProtectionLevel.Audited : ProtectionLevel.Strict);
            }

            return await trainer.ObjectionAsync(terms.Job, cancellation);
        }
        catch (Exception e) when (e is NoAnswerException || (Refusals.IsExpected(e) && !InternalError.Is(e)))
        {
            return e.Message;
        }
    }
}

/// <summary>What all parties of a simulation are told.</summary>
internal sealed record SimulationTerms(JobTerms Job, RunId Run, bool IsRepeatable, bool IsAudited);
