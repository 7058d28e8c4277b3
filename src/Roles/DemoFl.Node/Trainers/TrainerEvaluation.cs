using DemoFl.Analytics.Evaluations;
using DemoFl.Learning;

namespace DemoFl.Node.Trainers;

/// <summary>Has a node's trainer validate one model of an evaluation job, by the calls of training's evaluation rounds.</summary>
internal sealed class TrainerEvaluation(NodeOptions node, JobTerms job, RoundOrder order, EvaluationRequest request)
{
    /// <exception cref="NoAnswerException">The model does not fit, or its figures cannot be used.</exception>
    /// <exception cref="TrainerException">The trainer has failed.</exception>
    public async Task<SiteResult> RunAsync(string name, Blob file, CancellationToken cancellation)
    {
        using var stream = new BlobStream(file);
        var (layout, weights, metadata) = Safetensors.Load(stream);
        var terms = job with
        {
            Subject = null,
            Model = TrainingPlan.ExternalModel,
            Tensors = layout,
            StartSha256 = $"{weights.Hash}",
            FrozenFingerprint = metadata.GetValueOrDefault(ModelBuffers.FingerprintKey, ""),
            CallKind = TrainerCallKind.Evaluate,
            WantsScores = request.HasCurves,
        };
        if (await node.Trainer.ObjectionAsync(terms, cancellation) is { } objection)
        {
            DiagnosticSink.Report(NodeCodes.AnswerFailed.Of(name, $"the model '{name}' does not fit: {objection}").Within(node.Name));
            throw new NoAnswerException(
                $"the model '{name}' does not fit its trainer, as with other tensors, classes or frozen weights; "
                    + "its own output has the details"
            );
        }

        if (node.Trainer is not IValidator { HasValidationData: true } validator)
        {
            return SiteResult.WithoutExamples(request);
        }

        try
        {
            return ResultOf(await validator.EvaluateAsync(weights.Values, SpecFor(layout, weights.Hash), cancellation));
        }
        catch (TrainerException e) when (e.Told == DeclineCause.NotFinite)
        {
            throw new NoAnswerException(
                $"the loss or a metric of the model '{name}' is not finite (NaN or infinite); look for missing values in its data",
                e
            );
        }
    }

    private RoundSpec SpecFor(ParameterLayout layout, Hash256 model)
    {
        var plan = new TrainingPlan(TrainingPlan.ExternalModel, layout.Length, Epochs: 1, request.Batch, 0, 0, 0, Seed: 0);
        var encoding = new EncodingRules(order.RingBits, 0, 0, 0, 0, 0);
        var details = new RoundDetails(RoundPurpose.Evaluation, Index: 0, Rounds: 0, layout.Tensors.Count)
        {
            Metrics = new(request.Metrics),
            Config = request.Config,
        };

        // The trainer's seed follows from the round, and must be the same when a restarted node evaluates again.
        return new RoundSpec(order.Run, new Round(1), model, order.Layout, encoding, plan, [], order.KMin, order.UploadDeadline, default)
        {
            Details = details,
        };
    }

    private SiteResult ResultOf(TrainingResult result)
    {
        if (result.Evaluated == 0)
        {
            return SiteResult.WithoutExamples(request);
        }

        double correct = result.Correct + result.AccuracyRemainder;
        var accuracy = result.HasAccuracy || correct > 0 ? new Ratio(correct, result.Evaluated) : default;
        var named = result.Metrics.ToDictionary(metric => metric.Name, metric => new Ratio(metric.Sum, metric.Count));
        Ratio[] figures =
        [
            new(result.LossSum, result.Evaluated),
            accuracy,
            .. request.Metrics.Select(name => named.GetValueOrDefault(name)),
        ];
        return new SiteResult(figures, result.Scores) { Unit = result.AccuracyUnit, HasUntrainedLocal = result.HasUntrainedLocal };
    }
}
