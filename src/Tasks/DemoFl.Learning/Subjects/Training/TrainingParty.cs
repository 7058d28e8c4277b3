using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>Party side of training: answers each round with the local model update.</summary>
/// <param name="train">Trains in place, from W_t to W_i.</param>
/// <param name="watch">Validates rounds against the public rules and the run's history.</param>
/// <param name="spares">The pool of large arrays.</param>
internal sealed class TrainingParty(
    Func<Memory<float>, RoundSpec, CancellationToken, Task<TrainingResult>> train,
    TrainingWatch watch,
    SpareVectors spares
) : IPartySubject, ITrainingSubject
{
    /// <summary>The model's tensors; required for rounds with <see cref="RoundDetails"/>.</summary>
    public ParameterLayout? Tensors { get; init; }

    /// <summary>Answers evaluation rounds; null if the trainer cannot.</summary>
    public IValidator? Validator { get; init; }

    /// <inheritdoc cref="TrainingPlan.IsRepeatable"/>
    internal bool IsRepeatable { get; init; }

    internal UpdateDither Dither { get; init; }

    /// <summary>Whether every round needs this party. The server then asks for an evaluation only if k_min parties can validate.</summary>
    internal bool HasFixedParties { get; init; }

    /// <inheritdoc/>
    public string? Objection(RoundOrder order)
    {
        var spec = (RoundSpec)order;
        return DetailsObjection(spec) ?? watch.Objection(spec);
    }

    /// <inheritdoc/>
    public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
    {
        if (!order.AsksForTraining)
        {
            return await EvaluateAsync((RoundSpec)order, content, cancellation);
        }

        ITrainingSubject steps = this;
        var training = await steps.FetchAsync(order, content, cancellation);
        return steps.AnswerOf(order, await training(cancellation));
    }

    /// <inheritdoc/>
    public void Committed(RoundOrder order, int parties, RoundTotals totals)
    {
        if (order is RoundSpec { Purpose: RoundPurpose.Update } spec)
        {
            watch.Feedback.Committed(spec.Round);
            watch.Committed(spec, parties, totals);
        }
    }

    async Task<Func<CancellationToken, Task<LocalUpdate>>> ITrainingSubject.FetchAsync(
        RoundOrder order,
        IRoundContent content,
        CancellationToken cancellation
    )
    {
        var spec = (RoundSpec)order;
        if (spec.Purpose == RoundPurpose.Calibration)
        {
            // A calibration trains for the next round.
            var details = spec.Details! with { Purpose = RoundPurpose.Update };
            spec = spec with { Round = spec.Round.Next, Details = details };
        }

        var (model, isSpare) = await content.ValuesAsync(cancellation);
        return stop => TrainAsync(spec, model, isSpare, stop);
    }

    PartyAnswer ITrainingSubject.AnswerOf(RoundOrder order, LocalUpdate update)
    {
        var spec = (RoundSpec)order;
        if (spec.Purpose != RoundPurpose.Calibration)
        {
            return new TrainedUpdate(ForTrainer(spec), update, spares, watch.Feedback) { Dither = Dither };
        }

        var lanes = new RingVector(RingWidth.Bits64, spec.LaneCount);
        var encoding = new ExactEncoding(spec.Participants.Length, update.Tensors);
        encoding.WriteMagnitudes(update.Before.Span, update.After, update.Result.SampleCount, lanes);
        new TrainingLanes(spec, lanes).MarkLacking(update.Result);
        return new LanesAnswer(lanes);
    }

    private string? DetailsObjection(RoundSpec spec)
    {
        if (spec.Details is not { } details)
        {
            return null;
        }

        bool hasTensorCounters = spec.IsInRing && spec.Purpose != RoundPurpose.Evaluation;
        int? tensors = hasTensorCounters ? Tensors?.Tensors.Count : 0;
        if (details.Tensors != tensors)
        {
            return $"the round has counters for {details.Tensors} tensors, which does not match the job's model";
        }

        if (!FitsModel(details.Wide))
        {
            return "the round's 64-bit tensors do not match the job's model";
        }

        bool fitsStage = spec.Purpose == RoundPurpose.Update || spec.Training.Stage == TrainingStage.Training;
        bool fitsEncoding = spec.Purpose != RoundPurpose.Calibration || (details.IsExact && spec.IsInRing);
        bool isExactAndCompressed = details.IsExact && spec.Encoding.IsRotated;
        bool isConsistent = fitsStage && fitsEncoding && !isExactAndCompressed;
        return isConsistent ? null : "the round's purpose, stage and encoding contradict each other";
    }

    private RoundSpec ForTrainer(RoundSpec spec) => spec with { Training = spec.Training with { IsRepeatable = IsRepeatable } };

    private bool FitsModel(WideTensors wide)
    {
        int known = wide.Indices.Distinct().Count(t => t < Tensors?.Tensors.Count);
        if (known != wide.Indices.Count)
        {
            return false;
        }

        long values = wide.Indices.Sum(t => (long)Tensors!.Tensors[t].Length);
        return values == wide.Values;
    }

    private async Task<LocalUpdate> TrainAsync(RoundSpec spec, ReadOnlyMemory<float> model, bool isSpare, CancellationToken cancellation)
    {
        float[] trained = spares.TakeParameters(model.Length);
        model.CopyTo(trained);

        // On failure the array is not reused: a cancelled trainer may still be writing to it.
        var result = await train(trained, ForTrainer(spec), cancellation);
        if (spec.Details is { IsGradient: true } && !result.IsGradient)
        {
            throw new NoAnswerException("the job's solver is lbfgs, which needs the built-in trainer; have solver set to sgd");
        }

        RoundSums.Divide(Tensors, trained, Math.Max(1, result.SampleCount));
        return new LocalUpdate
        {
            Before = model,
            OwnsBefore = isSpare,
            After = trained,
            Tensors = Tensors?.Ranges() ?? [],
            Result = result,
            HasValidationData = Validator is { HasValidationData: true },
        };
    }

    private async Task<PartyAnswer> EvaluateAsync(RoundSpec spec, IRoundContent content, CancellationToken cancellation)
    {
        // Declining keeps at least k_min parties behind every validation metric, but would abort a round of fixed parties.
        if (Validator is not { HasValidationData: true })
        {
            return WithoutValidationData(spec);
        }

        var (model, isSpare) = await content.ValuesAsync(cancellation);
        var result = await Validator.EvaluateAsync(model, ForTrainer(spec), cancellation);
        if (isSpare && MemoryMarshal.TryGetArray(model, out var array))
        {
            spares.Return(array.Array!);
        }

        bool hasNoMetrics = result.Metrics.All(metric => metric.Count == 0);
        if (result.Evaluated == 0 && hasNoMetrics)
        {
            return WithoutValidationData(spec);
        }

        return EvaluationAnswer(spec, result with { SampleCount = 0 }, hasValidationData: true);
    }

    private LanesAnswer WithoutValidationData(RoundSpec spec) =>
        HasFixedParties
            ? EvaluationAnswer(spec, new TrainingResult(0, 0, 0, 0), hasValidationData: false)
            : throw new NoAnswerException(DropReasons.NoValidationData) { Cause = DeclineCause.NoValidationData };

    private static LanesAnswer EvaluationAnswer(RoundSpec spec, TrainingResult evaluation, bool hasValidationData)
    {
        var lanes = new RingVector(RingWidth.Bits64, spec.LaneCount);
        new TrainingLanes(spec, lanes).Write(evaluation, clipped: 0, hasValidationData);
        return new LanesAnswer(lanes);
    }

    /// <summary>An answer without an update.</summary>
    private sealed class LanesAnswer(RingVector values) : PartyAnswer
    {
        public override void Write(RingVector vector, RingVector lanes)
        {
            lanes.Add(values);
            values.Clear();
        }
    }
}
