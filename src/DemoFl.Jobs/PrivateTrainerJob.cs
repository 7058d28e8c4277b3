using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Jobs;

/// <summary>Job keys and defaults of differential privacy with <c>model: external</c>.</summary>
internal static class PrivateTrainerJob
{
    public static readonly JobSetting SampleRate = JobSetting.Number(
        "sample-rate",
        0.05,
        NoiseTerms.MinSampleRate,
        1,
        "with epsilon, model external and unit record: the probability that an example is in a round's batch (Poisson sampling). "
            + "Such a job defaults to rounds 200 and lr 2; with unit owner, to lr 0.05",
        (v, x) => v.SampleRate = x
    );

    /// <summary>Whether the trainers draw a Poisson sample in every round.</summary>
    public static bool Samples(JobValues values) => values is { Model: TrainingPlan.ExternalModel, Unit: PrivacyUnit.Record };

    /// <summary>Whether a key applies here although it does not with a built-in model under an epsilon.</summary>
    public static bool Uses(string key, JobValues values) =>
        values.Model == TrainingPlan.ExternalModel
        && (
            key is "server-optimizer" or "server-lr" or "config"
            || (values.Unit == PrivacyUnit.Owner && key is "epochs" or "batch" or "momentum" or "weight-decay" or "proximal")
        );

    /// <summary>A setting's default under an epsilon, or null for the usual one.</summary>
    public static string? DefaultOf(JobSetting setting, string model, string unit) =>
        (model, unit, setting.Key) switch
        {
            (TrainingPlan.ExternalModel, "owner", "lr") => null,
            (TrainingPlan.ExternalModel, "record", "lr") => "2",
            (TrainingPlan.ExternalModel, "record", "rounds") => "200",
            (TreesModel.Name, _, var key) when PrivateTreesJob.Defaults.TryGetValue(key, out string? text) => text,
            _ => setting.InPrivate,
        };

    /// <summary>Adds noise to the job of an external model, with the plan that its trainers follow.</summary>
    public static Job Apply(Job job, JobValues values)
    {
        var (rules, text) = PrivateJob.Apply(values, job.Rules, findsMiddles: false);
        var plan = new TrainerPlan(values.Epochs, values.Batch, values.LearningRate, values.Momentum, values.WeightDecay, values.Proximal)
        {
            Config = values.Config,
        };
        return job with { Text = job.Text + text, Rules = rules with { Noise = rules.Noise! with { Plan = plan } } };
    }
}
