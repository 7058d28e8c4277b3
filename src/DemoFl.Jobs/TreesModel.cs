using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Trees;

namespace DemoFl.Jobs;

/// <summary>Job keys, validation and job construction for boosted trees.</summary>
internal static class TreesModel
{
    /// <summary>The value of <c>model</c>.</summary>
    public const string Name = "trees";

    private const string ModelFor = "model-for";

    /// <summary>Limit on consecutive aborts; low because every party is required and refusals are permanent.</summary>
    private const int Attempts = 5;

    /// <summary>Job keys for trees. They use XGBoost's names where the meaning is the same.</summary>
    public static readonly JobSetting[] Settings =
    [
        .. (
            (JobSetting[])
                [
                    JobSetting.Integer(
                        "max-depth",
                        6,
                        1,
                        TreeSettings.MaxDepth,
                        "trees: maximum depth; each level takes one protocol round. With epsilon, a whole tree takes one, and the "
                            + $"defaults are {string.Join(", ", PrivateTreesJob.Defaults.Select(d => $"{d.Key} {d.Value}"))}",
                        (v, n) => v.Trees = v.Trees with { Depth = (int)n }
                    ),
                    JobSetting.Number("lambda", 1, 0, 1_000_000, "trees: L2 regularisation of leaf weights", (v, x) =>
                        v.Trees = v.Trees with { Lambda = x }
                    ),
                    JobSetting.Number("alpha", 0, 0, 1_000_000, "trees: L1 regularisation of leaf weights", (v, x) =>
                        v.Trees = v.Trees with { Alpha = x }
                    ),
                    JobSetting.Number("gamma", 0, 0, 1_000_000, "trees: minimum loss reduction for a split", (v, x) =>
                        v.Trees = v.Trees with { Gamma = x }
                    ),
                    JobSetting.Number("min-child-weight", 1, 0, 1_000_000, "trees: minimum Hessian sum in a leaf", (v, x) =>
                        v.Trees = v.Trees with { MinChildWeight = x }
                    ),
                    JobSetting.Integer(
                        "min-rows",
                        10,
                        1,
                        1_000_000,
                        "minimum rows in a leaf or behind an exact statistic, across all parties; owners may require more",
                        (v, n) => v.Trees = v.Trees with { MinRows = (int)n }
                    ),
                    JobSetting.Number(
                        "subsample",
                        1,
                        0.01,
                        1,
                        "trees: fraction of rows sampled per tree; the sample is determined by the rows' values",
                        (v, x) => v.Trees = v.Trees with { RowShare = x }
                    ),
                    JobSetting.Number("colsample", 1, 0.01, 1, "trees: fraction of columns sampled per tree", (v, x) =>
                        v.Trees = v.Trees with { ColumnShare = x }
                    ),
                    JobSetting.Integer(
                        "max-bin",
                        256,
                        3,
                        TreeSettings.MaxBins,
                        "trees: maximum bins per numeric column, including one for missing values",
                        (v, n) => v.Trees = v.Trees with { Bins = (int)n }
                    ),
                    JobSetting.Number(
                        "held-out",
                        0.1,
                        0,
                        0.9,
                        "trees: fraction of rows held out to evaluate the model after each boosting round",
                        (v, x) => v.Trees = v.Trees with { HeldOut = x }
                    ) with
                    {
                        InCoopetitive = "0",
                    },
                    JobSetting.Integer(
                        "early-stopping",
                        0,
                        0,
                        10_000,
                        "trees: stop after this many boosting rounds without improvement, and keep the best model; 0 to disable",
                        (v, n) => v.Trees = v.Trees with { Patience = (int)n }
                    ),
                    JobSetting.Choice(
                        ModelFor,
                        "all",
                        "trees with layout coopetitive: who gets the model; parties: the server stores it only encrypted, and nodes need "
                            + $"--allow {TreeDeclarations.Sealed}",
                        new SortedDictionary<string, bool>(StringComparer.Ordinal) { ["all"] = false, ["parties"] = true },
                        (v, isSealed) => v.IsSealed = isSealed
                    ),
                    JobSetting.Duration(
                        "party-deadline",
                        "30m",
                        TimeSpan.FromSeconds(1),
                        TimeSpan.FromHours(24),
                        "trees and rule group-median: how long a party may be absent before the run ends with the trees so far, or continues without its group; parties cannot be substituted",
                        (v, t) => v.PartyDeadline = t
                    ),
                ]
        ).Select(s => s with { CameLater = true }),
    ];

    /// <summary>Keys that do not apply to trees.</summary>
    public static readonly string[] OfOthers =
    [
        "start",
        "standardize",
        "evaluate",
        "fraction",
        "epochs",
        "batch",
        "momentum",
        "weight-decay",
        "proximal",
        "server-optimizer",
        "server-lr",
        "strategy",
        "stop-accuracy",
        "stop-loss",
        "averaging",
        "metrics",
        "evaluate-every",
        "best-by",
        "patience",
        "config",
        "partition",
        "rule",
        CompressKey.Key,
    ];

    /// <summary>Validates a tree job; null if it is valid or uses another model.</summary>
    public static string? Objection(JobValues values) =>
        values.Model != Name ? null
        : !values.HasSchema
            ? "model is trees, and there is no schema to define the target and features. Set schema; `demofl data describe` writes one."
        : Array.Find(OfOthers, key => !JobSettings.All.First(s => s.Key == key).IsDefaultIn(values)) is { } key
            ? $"{key} is set, but does not apply to trees. Leave it out."
        : values is { IsSealed: true, IsCoopetitive: false }
            ? "model-for is parties, but in this layout the server computes the model. Set layout to coopetitive."
        : null;

    /// <summary>Validates a coopetitive job; null if it is valid or not coopetitive.</summary>
    public static string? CoopetitiveObjection(JobValues values) =>
        !values.IsCoopetitive ? null
        : values.Model != Name
            ? $"layout is coopetitive, which supports only trees, and model is {values.Model}. Set model to trees, or layout to masked."
        : values.Leaders != JointTreeRun.Leaders
            ? $"leaders is {values.Leaders}, and {JointTreeRun.Leaders} are required with layout coopetitive. Leave it out."
        : Array.Find(OpenSums, key => !JobSettings.All.First(s => s.Key == key).IsDefaultIn(values)) is { } key
            ? $"{key} is set, which needs revealed sums, and layout is coopetitive. Leave it out."
        : null;

    /// <summary>The error for tree keys in a job with another model, or null.</summary>
    public static string? ObjectionOfOthers(JobValues values) =>
        values is { Model: not Name, Task: not QueryTask }
        && Array.Find(Settings, s => !s.IsDefaultIn(values) && !(s.Key == "party-deadline" && values.Rule.Groups > 0)) is { } odd
            ? $"{odd.Key} is set, which only trees have, and model is {values.Model}. Leave it out, or set model to trees."
            : null;

    /// <summary>The value of <c>layout</c> for coopetitive trees, whose sums are never revealed.</summary>
    public const string Coopetitive = "coopetitive";

    /// <summary>Keys that need revealed sums.</summary>
    private static readonly string[] OpenSums = ["held-out", "early-stopping", "alpha"];

    /// <summary>Builds the tree job.</summary>
    /// <exception cref="InvalidDataException">The schema is invalid, or trees do not support the task.</exception>
    /// <exception cref="SettingsException">A round would exceed the maximum vector length.</exception>
    public static Job Make(JobValues values)
    {
        // A task with a filter is announced, so that owners see the filter before they join.
        var task = values.ReadTask();
        return Make(values, task) with { Table = task.Filter is null ? null : task };
    }

    private static Job Make(JobValues values, TableTask task)
    {
        var settings = values.Trees with { Rounds = values.Rounds, LearningRate = values.LearningRate, Seed = values.Seed };
        if (values.IsPrivate)
        {
            return PrivateTreesJob.Make(values, task, settings);
        }

        if (values.IsCoopetitive)
        {
            var run = new VerifiedTreeRun(values.Rounds, values.IsSealed, values.PartyDeadline);
            int longest = Bounded(run.LongestAnswer(task, settings), settings);
            return JobFactory.Make(values, run, run.Begin(task, settings), longest, run.RoundsOf(settings), Name, Attempts);
        }

        return JobFactory.Make(
            values,
            new TreeRun(values.Rounds, values.PartyDeadline),
            TreeRun.Begin(task, settings),
            Bounded(TreeRun.LongestAnswer(task, settings), settings),
            TreeRun.RoundsOf(settings),
            Name,
            Attempts
        );
    }

    /// <exception cref="SettingsException">A round of this length is not allowed.</exception>
    public static int Bounded(long longest, TreeSettings settings) =>
        longest <= TreeRun.MostValues
            ? (int)longest
            : throw new SettingsException(
                $"max-depth is {settings.Depth}, and the last level of such trees may ask for {longest} sums, but a round allows at most {TreeRun.MostValues}. Lower max-depth or max-bin."
            );
}
