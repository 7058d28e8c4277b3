using DemoFl.Rounds;
using DemoFl.Trees;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys of boosted trees. They use XGBoost's names where the meaning is the same.</summary>
internal static class TreeKeys
{
    /// <summary>The value of <c>model</c> and of <c>task</c>.</summary>
    public const string Model = "trees";

    /// <summary>The value of <c>layout</c> for coopetitive trees, whose sums are never revealed.</summary>
    public const string Coopetitive = "coopetitive";

    /// <summary>The keys of training that trees accept.</summary>
    private const string Allowed =
        "model, rounds, seed, schema, loss, class-weights, lr, max-samples, clip, clip-min, clip-max, solver, epsilon, delta, unit, "
        + "gradient-clip, sample-rate, ring";

    private const int Most = 1_000_000;

    /// <summary>Queries take this key too.</summary>
    public static readonly JobSetting<int> MinRows = Integer(
        "min-rows",
        10,
        1,
        Most,
        "minimum rows in a leaf or behind an exact statistic, across all parties; owners may require more"
    );

    private static readonly JobSetting<int> Depth = Integer(
            "max-depth",
            6,
            1,
            TreeSettings.MaxDepth,
            "trees: maximum depth; each level takes one protocol round. With epsilon, a whole tree takes one"
        ),
        Bins = Integer("max-bin", 256, 3, TreeSettings.MaxBins, "trees: maximum bins per numeric column, including one for missing values"),
        Patience = Integer(
            "early-stopping",
            0,
            0,
            10_000,
            "trees: stop after this many boosting rounds without improvement, and keep the best model; 0 to disable"
        );
    private static readonly JobSetting<double> Lambda = Number("lambda", 1, 0, Most, "trees: L2 regularisation of leaf weights"),
        Alpha = Number("alpha", 0, 0, Most, "trees: L1 regularisation of leaf weights"),
        Gamma = Number("gamma", 0, 0, Most, "trees: minimum loss reduction for a split"),
        MinChildWeight = Number("min-child-weight", 1, 0, Most, "trees: minimum Hessian sum in a leaf"),
        RowShare = Number(
            "subsample",
            1,
            0.01,
            1,
            "trees: fraction of rows sampled per tree; the sample is determined by the rows' values"
        ),
        ColumnShare = Number("colsample", 1, 0.01, 1, "trees: fraction of columns sampled per tree"),
        HeldOut = Number("held-out", 0.1, 0, 0.9, "trees: fraction of rows held out to evaluate the model after each boosting round");

    public static readonly JobSetting<string> RowWeights = QueryKey.Text(
        "row-weights",
        "COLUMN",
        "trees in a local run or a simulation: the column with each row's weight in training, which is then no feature"
    );
    public static readonly JobSetting<bool> IsSealed = Choice(
        "model-for",
        "all",
        "trees with layout coopetitive: who gets the model; parties: the server stores it only encrypted, and nodes need "
            + $"--allow {TreeDeclarations.Sealed}",
        [("all", false), ("parties", true)]
    );
    public static readonly JobSetting<TimeSpan> PartyDeadline = Duration(
        "party-deadline",
        "30m",
        TimeSpan.FromSeconds(1),
        TimeSpan.FromHours(24),
        "trees, on-party-lost groups or wait, and rule group-median: how long a needed party may be absent before the run ends with its "
            + "model so far, or group-median continues without its group; parties cannot be substituted"
    );

    public static readonly KeyGroup Group = new(
        "Boosted trees",
        "guides/trees.md",
        [
            Depth,
            Lambda,
            Alpha,
            Gamma,
            MinChildWeight,
            MinRows,
            RowShare,
            ColumnShare,
            Bins,
            HeldOut,
            Patience,
            RowWeights,
            IsSealed,
            PartyDeadline,
        ]
    )
    {
        Variants =
        [
            JobVariant.Of(TaskRegistry.Key, Model, $"model={Model}"),
            JobVariant.Of("model", Model, $"task={Model} evaluate=false rounds=100 lr=0.1"),
            PrivateTreesJob.Variant,
            JobVariant.Of("layout", Coopetitive, "held-out=0"),
        ],
        Rules =
        [
            new([TaskRegistry.Key, "model"], "task trees and model trees imply each other", Mismatch),
            new(
                ["model", "schema"],
                $"model trees requires a schema and nodes that allow `trees`; the keys of training are limited to {Allowed}",
                Objection
            ),
            new(
                ["layout", "model", "leaders"],
                "layout coopetitive requires model trees and three leaders, and excludes held-out, early-stopping and alpha",
                CoopetitiveObjection
            ),
            new([RowWeights.Key, "epsilon", "layout"], "row-weights excludes epsilon and layout coopetitive", WeightsObjection),
            new(["model"], "the keys of boosted trees require model trees", WithoutTrees),
        ],
    };

    /// <summary>The hyperparameters, without the job's rounds, learning rate and seed.</summary>
    public static TreeSettings SettingsOf(JobValues v) =>
        new()
        {
            Depth = v.Get(Depth),
            Lambda = v.Get(Lambda),
            Alpha = v.Get(Alpha),
            Gamma = v.Get(Gamma),
            MinChildWeight = v.Get(MinChildWeight),
            MinRows = v.Get(MinRows),
            RowShare = v.Get(RowShare),
            ColumnShare = v.Get(ColumnShare),
            Bins = v.Get(Bins),
            HeldOut = v.Get(HeldOut),
            Patience = v.Get(Patience),
        };

    private static string? Mismatch(JobValues v) =>
        v.Task.HasModel && (v.Task is TreesTask) != (v.Model == Model)
            ? $"task is {v.Task.Name}, and model is {v.Model}. Leave one of them out."
            : null;

    private static string? Objection(JobValues v)
    {
        if (v.Model != Model)
        {
            return null;
        }

        if (!v.HasSchema)
        {
            return "model is trees, and there is no schema to define the target and features. "
                + "Set schema; `demofl data describe` writes one.";
        }

        if (v.FirstChanged(TrainingTask.KeysExcept(Allowed)) is { } key)
        {
            return $"{key} is set, but does not apply to trees. Leave it out.";
        }

        if (v.Get(IsSealed) && !v.IsCoopetitive)
        {
            return "model-for is parties, but in this layout the server computes the model. Set layout to coopetitive.";
        }

        return null;
    }

    private static string? CoopetitiveObjection(JobValues v)
    {
        if (!v.IsCoopetitive)
        {
            return null;
        }

        if (v.Model != Model)
        {
            return $"layout is coopetitive, which supports only trees, and model is {v.Model}. Set model to trees, or layout to masked.";
        }

        if (v.Leaders != VerifiedTreeRun.Leaders)
        {
            return $"leaders is {v.Leaders}, and {VerifiedTreeRun.Leaders} are required with layout coopetitive. Leave it out.";
        }

        if (v.FirstChanged(HeldOut.Key, Patience.Key, Alpha.Key) is { } key)
        {
            return $"{key} is set, which needs revealed sums, and layout is coopetitive. Leave it out.";
        }

        return null;
    }

    private static string? WeightsObjection(JobValues v) =>
        v.Model == Model && v.TextOf(RowWeights) is not null && (v.IsPrivate || v.IsCoopetitive)
            ? "row-weights is set, which trees with epsilon or layout coopetitive do not have. Leave one of them out."
            : null;

    private static string? WithoutTrees(JobValues v)
    {
        if (v is not { Model: not Model, Task.HasModel: true })
        {
            return null;
        }

        if (v.FirstChanged(Group.Settings.Select(s => s.Key).Except([PartyDeadline.Key])) is { } odd)
        {
            return $"{odd} is set, which only trees have, and model is {v.Model}. Leave it out, or set model to trees.";
        }

        return v.FirstChanged(PartyDeadline.Key) is not null && v.Rule.Groups == 0 && !PartyLossKey.MayWait(v)
            ? PartyLossKey.UnusedDeadline
            : null;
    }
}
