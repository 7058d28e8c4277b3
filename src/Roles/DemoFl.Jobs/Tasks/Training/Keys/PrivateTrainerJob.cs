using DemoFl.Protocol;

namespace DemoFl.Jobs;

/// <summary>Job keys and defaults of differential privacy with <c>model: external</c>.</summary>
internal static class PrivateTrainerJob
{
    public static readonly JobSetting<double> SampleRate = JobSetting.Number(
        "sample-rate",
        0.05,
        NoiseTerms.MinSampleRate,
        1,
        "with epsilon, model external and unit record: the probability that an example is in a round's batch (Poisson sampling)"
    );

    /// <summary>Whether the trainers draw a Poisson sample in every round.</summary>
    public static bool Samples(JobValues values) => values is { Model: TrainingPlan.ExternalModel, Unit: PrivacyUnit.Record };

    /// <summary>Whether a key applies here although it does not with a built-in model under an epsilon.</summary>
    public static bool Uses(string key, JobValues values)
    {
        bool isOfAnyUnit = key is "server-optimizer" or "server-lr" or "config" or CodeKey.Key or RuntimeKey.Key;
        bool isOfOwners = key is "epochs" or "batch" or "momentum" or "weight-decay" or "proximal";
        return values.Model == TrainingPlan.ExternalModel && (isOfAnyUnit || (values.Unit == PrivacyUnit.Owner && isOfOwners));
    }

    /// <summary>The defaults of each privacy unit, given the variant of all jobs with an epsilon.</summary>
    public static JobVariant[] VariantsOf(JobVariant isPrivate) =>
        [
            isPrivate.And([("model", TrainingPlan.ExternalModel), ("unit", "record")], "rounds=200 lr=2"),
            isPrivate.And([("model", TrainingPlan.ExternalModel), ("unit", "owner")], $"lr={LocalTrainingKeys.LearningRate.Default}"),
        ];

    /// <summary>The plan that trainers follow; null for a built-in model.</summary>
    public static TrainerPlan? PlanOf(JobValues v) =>
        v.Model == TrainingPlan.ExternalModel
            ? new(v.Epochs, v.Batch, v.LearningRate, v.Momentum, v.WeightDecay, v.Proximal) { Config = v.Config }
            : null;
}
