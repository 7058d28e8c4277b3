using DemoFl.Coordinator;
using DemoFl.Protocol;
using DemoFl.Tables;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys that say which model is trained, for how long and by whom.</summary>
internal static class ModelKeys
{
    public static readonly JobSetting<string> Model = Text(
            JobKeyNames.Model,
            "mlp:128",
            "softmax, linear, mlp:UNITS[,UNITS...], cnn, trees, external",
            "the model to train; softmax and linear are the same model, for classification or regression; trees: gradient-boosted "
                + "trees on tables; external: a model defined by the nodes' own trainers"
        ),
        Start = Text(
            "start",
            StartModel.Random,
            "random, FILE.safetensors",
            "initial model: random weights from the seed, or a file whose tensors are matched by name",
            text => (text == StartModel.Random ? text : HomePath.Locate(text), text)
        ),
        Partition = Text(
            "partition",
            "iid",
            "iid, shards:PER-PARTY, dirichlet:ALPHA[:LEAST], dirichlet-equal:ALPHA",
            "how `run` partitions the training examples among parties"
        );
    public static readonly JobSetting<int> Rounds = Integer(
        JobKeyNames.Rounds,
        SolverKey.SgdRounds,
        1,
        JobValues.MaxRounds,
        "number of rounds to commit; for trees, boosting rounds, each of which takes one protocol round per tree level",
        shapes: false
    );
    public static readonly JobSetting<ulong> Seed = Integer(
        "seed",
        1UL,
        0,
        long.MaxValue,
        "random seed for model initialisation, sampling and shuffling"
    );
    public static readonly JobSetting<double> Fraction = Number(
        "fraction",
        1,
        0.000_001,
        1,
        "fraction of the nodes selected in each round"
    );

    public static readonly KeyGroup Group = new(
        "Training",
        "guides/jobs.md",
        [Model, CodeKey.Setting, RuntimeKey.Setting, Start, Rounds, Seed, Fraction, Partition]
    )
    {
        Rules =
        [
            CodeKey.Rule,
            RuntimeKey.Rule,
            new(["model", "start"], "model external starts from a file", WithoutStart),
            new(["model", "evaluate"], "model external requires evaluate false: the server cannot evaluate it", Evaluated),
        ],
    };

    private static string? WithoutStart(JobValues v) =>
        v is { Model: TrainingPlan.ExternalModel, Start: StartModel.Random } && !CodeKey.IsSetIn(v.Texts)
            ? "model is external, and its tensors must be defined by a file. Set start to a safetensors file."
            : null;

    private static string? Evaluated(JobValues v) =>
        v is { Model: TrainingPlan.ExternalModel, Evaluate: true }
            ? "model is external, and the server cannot evaluate it. Set evaluate to false; the parties' own metrics are reported."
            : null;
}
