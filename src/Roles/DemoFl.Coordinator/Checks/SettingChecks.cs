using DemoFl.Learning;

namespace DemoFl.Coordinator.Checks;

/// <summary>Detects settings that do not suit the model or the federation.</summary>
internal static class SettingChecks
{
    /// <summary>From here on, the mean in 32 bits errs by more than 0.1 % of a tensor's largest change.</summary>
    private const int ManyParties = 2_000;

    private const int MaxNames = 3;

    private static readonly string[] StoppingKeys = ["patience", "stop-accuracy", "stop-loss"];

    public static IEnumerable<Diagnostic> Check(Job job, CheckedRound round)
    {
        var spec = round.Spec;
        bool isSgdUnasked =
            job is { Description.SgdKeys: [_, ..] asking, Submission.GivenKeys: { } given, Strategy: null }
            && !given.Intersect(asking).Any();
        if (isSgdUnasked && round.Trained == 1 && spec.Details is not { IsGradient: true })
        {
            yield return TrainingCodes.SgdImplied.Of(
                "this linear model is trained by SGD and will not be the pooled fit, because the job sets rounds, start, loss or "
                    + "class-weights. Set solver to lbfgs for the pooled fit, or to sgd to confirm"
            );
        }

        if (spec is { IsInRing: true, Encoding.RingBits: 32, Participants.Length: >= ManyParties })
        {
            yield return TrainingCodes.AveragingImprecise.Of(
                "with thousands of parties in a round, the mean in 32 bits has only about three correct digits. Set ring to 64, "
                    + "which doubles the upload, or lower fraction"
            );
        }

        if (round.IsLast && job.Submission.GivenKeys?.Intersect(StoppingKeys).Any() == true && HasOnlyLocalFigures(job, round))
        {
            yield return TrainingCodes.TrainingFiguresOnly.Of(
                "the job stops early by the training figures, which describe each party's own model during its round, and do not measure "
                    + "the global model. Give the trainers validation data for that"
            );
        }
    }

    /// <exception cref="UnusableSumException">The server optimiser would be applied to unlisted running statistics.</exception>
    public static void RequireBuffers(Job job, CheckedRound round)
    {
        bool hasServerOptimizer = round.Spec.Training.Server.Method != ServerMethod.None;
        if (round.Trained == 1 && hasServerOptimizer && job.Parameters.Buffers.Doubtful is [_, ..] names)
        {
            throw UnusableSumException.Refusal(
                "the server optimiser would damage tensors that are named like running statistics: "
                    + $"{string.Join(", ", names.Take(MaxNames))}{(names.Count > MaxNames ? " and more" : "")}. List the buffers in the "
                    + "start file with demofl.safetensors.save(..., buffers=[...]); an empty list means that all tensors are trained"
            );
        }
    }

    private static bool HasOnlyLocalFigures(Job job, CheckedRound round)
    {
        if (round.Spec.Training.Model != TrainingPlan.ExternalModel)
        {
            return false;
        }

        if (round.Step.Totals.Source != MetricSource.Training || round.After.History is not { CanValidate: false })
        {
            return false;
        }

        // A trainer that is a solver marks all its tensors as buffers, and its figures are those of the global model.
        return job.Parameters.Buffers.Names.Count < job.Parameters.Tensors.Count;
    }
}
