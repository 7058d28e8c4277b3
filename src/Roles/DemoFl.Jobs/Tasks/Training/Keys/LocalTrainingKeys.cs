using DemoFl.Protocol;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys of a party's own training.</summary>
internal static class LocalTrainingKeys
{
    public static readonly JobSetting<int> Epochs = Integer("epochs", 1, 1, 1_000, "local epochs"),
        Batch = Integer("batch", 32, 1, 65_536, "local batch size");
    public static readonly JobSetting<double> LearningRate = Number(
            "lr",
            0.05,
            0.000_001,
            100,
            "learning rate; for trees, the shrinkage (XGBoost's eta)"
        ),
        Momentum = Number("momentum", 0, 0, 0.999, "classical momentum"),
        WeightDecay = Number("weight-decay", 0, 0, 1, "L2 penalty"),
        Proximal = Number(
            "proximal",
            0,
            0,
            TrainingPlan.MaxProximal,
            "FedProx proximal coefficient (mu), which pulls local training towards the global model; 0 to disable"
        );

    public static readonly KeyGroup Group = new(
        "Local training",
        "guides/jobs.md",
        [Epochs, Batch, LearningRate, Momentum, WeightDecay, Proximal, ConfigKey.Setting]
    )
    {
        Apply = (job, v) => job.WithOptions(options => options with { Config = v.Config }),
    };
}
