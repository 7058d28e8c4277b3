using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Jobs;

/// <summary>Every way in which a job's values may not go together.</summary>
internal static class JobContradictions
{
    /// <summary>Bits that a value must keep beside the carries of the sum (DESIGN section 6).</summary>
    private const int MinValueBits = 8;

    public static readonly IReadOnlyList<JobContradiction> All =
    [
        new([TaskRegistry.Key, "model"], "the task has the level, and keys of other tasks keep their defaults",
            values => LevelKey.Objection(values) ?? TaskRegistry.Objection(values)),
        new([QueueKeys.Sites, "parties"], "parties is at most the number of sites", QueueKeys.Objection),
        new(["clip", "clip-min", "clip-max"], "clip lies between clip-min and clip-max", Clip),
        new(["k-min", "parties", "fraction"], "k-min is at most parties, and at most the ceil(parties x fraction) selected per round", KMin),
        new(["parties", "fraction"], $"a round selects at most {RoundSpec.MaxParticipants} parties", Selected),
        new(["leaders", "parties", "processes", "layout"], "there are no more leaders than processes that host a party, except in a plain run", Leaders),
        new(["ring", "parties", "fraction"], $"the ring leaves at least {MinValueBits} bits per value after reserving carry bits for the selected parties", Ring),
        new(["model", "start"], "model external starts from a file", Start),
        new(["model", "evaluate"], "model external requires evaluate false: the server cannot evaluate it", Evaluate),
        new(["model", "standardize"], "standardize requires a built-in model, to which it adds an input layer", Standardize),
        new(["schema", "model", "standardize"], "schema requires a built-in model, and excludes standardize because it scales the columns itself", Schema),
        new(["schema", "loss", "class-weights"], "loss and class-weights require a schema, which defines the target", Learned),
        new([CohortKeys.Where, "schema", "model"], "where requires a schema, and excludes model external", Filtered),
        new(["mode", "intersect", "layout"], "mode sofl and intersect leaders require layout masked or rotating", Intersect),
        new(["model", "schema"], $"model trees requires a schema and nodes that allow `trees`, and excludes {string.Join(", ", TreesModel.OfOthers)}", TreesModel.Objection),
        new(["layout", "model", "leaders"], "layout coopetitive requires model trees and three leaders, and excludes held-out, early-stopping and alpha", TreesModel.CoopetitiveObjection),
        new(["model"], $"{string.Join(", ", TreesModel.Settings.Select(s => s.Key))} require model trees", TreesModel.ObjectionOfOthers),
        new(["epsilon", "layout", "model", "data", "schema"], $"outside a ledger, epsilon requires a layout with leaders other than coopetitive, and a schema for tabular data; with a built-in model other than trees it excludes {string.Join(", ", PrivateJob.OfOthers)}", PrivateJob.Objection),
        new(["epsilon"], $"{string.Join(", ", PrivateJob.Settings[1..].Select(s => s.Key))} require epsilon", PrivateJob.ObjectionOfOthers),
        new(["layout", "model"], $"layout ledger requires model softmax or mlp, at most one of epsilon and epsilon-round, and liars below a third of parties; of the other keys, only {string.Join(", ", LedgerLayout.Shared[2..])} apply", LedgerLayout.Objection),
        new(["layout"], $"{string.Join(", ", LedgerLayout.Settings.Select(s => s.Key))} require layout ledger", LedgerLayout.ObjectionOfOthers),
        new(["rule", "layout"], "rules over individual updates require layout plain or ledger; group-median requires masked or rotating; fltrust requires plain", RuleKey.LayoutObjection),
        new(["rule", "parties", "fraction", "k-min"], "krum and multi-krum need 2 x BYZANTINE + 3 parties, trimmed-mean 2 x BYZANTINE + 1; group-median needs GROUPS x k-min, and selects all parties every round", RuleKey.PartiesObjection),
        new(["rule", "standardize", "schema", "start", "evaluate", "stop-accuracy", "stop-loss"], "a rule other than mean excludes settings that trust every party: standardize is not allowed, schema requires start from a file, and stop-accuracy, stop-loss and fltrust require evaluate", RuleKey.OtherWaysObjection),
        new(["rule", "clip-min", "clip-max"], "group-median uses a fixed clip", RuleKey.ClipObjection),
        new([CompressKey.Key, "layout", "rule", "ring", "parties", "fraction"], $"compress requires layout masked or rotating, and excludes ring and group-median; 8 allows at most {NarrowEncoding.MostParties(RingWidth.Bits8)} parties per round", CompressKey.Objection),
        new(["strategy", "server-optimizer", "rule"], "strategy requires server-optimizer none, and excludes group-median", StrategyKey.Objection),
        new(["server-optimizer", "server-lr"], "server-lr requires a server-optimizer", ServerLearningRate),
        new(
            [AveragingKey.Key, .. AveragingKey.Bounds],
            "averaging exact excludes clip, clip-min, clip-max, max-samples, compress, ring 16 and robust rules",
            AveragingKey.Objection),
        new(
            [SolverKey.Key, "model", "schema", "loss", AveragingKey.Key],
            "solver lbfgs requires model linear, a schema, exact averaging, and the usual or huber loss; it excludes "
                + string.Join(", ", SolverKey.Excluded),
            SolverKey.Objection),
        new(["best-by", "metrics"], "best-by is accuracy, loss or one of the job's metrics", EvaluationKeys.BestByObjection),
        new(
            ["rule", "metrics", "evaluate-every", "patience", "evaluate"],
            "a robust rule excludes metrics and evaluate-every, and allows patience only with evaluate",
            EvaluationKeys.RuleObjection),
    ];

    private static string? Clip(JobValues v) => v.ClipMin > v.ClipMax || v.Clip < v.ClipMin || v.Clip > v.ClipMax
        ? $"clip is {v.Clip}, outside clip-min {v.ClipMin} to clip-max {v.ClipMax}. Set it between them."
        : null;

    private static string? KMin(JobValues v) =>
        v.IsLedger ? null
        : v.KMin > v.Parties ? $"k-min is {v.KMin}, more than the {v.Parties} parties. Lower it, or raise parties."
        : v.KMin > SelectedOf(v) ? $"k-min is {v.KMin}, but fraction {v.Fraction} of {v.Parties} parties selects only {SelectedOf(v)}. Lower k-min, or raise fraction."
        : null;

    private static string? Selected(JobValues v) => SelectedOf(v) > RoundSpec.MaxParticipants
        ? $"fraction {v.Fraction} of {v.Parties} parties selects {SelectedOf(v)}, more than {RoundSpec.MaxParticipants} a round. Lower fraction."
        : null;

    private static string? Leaders(JobValues v)
    {
        int processes = Math.Min(v.Parties, v.Processes);
        return v.Delivery.Leaders(v.Leaders) > processes
            ? $"leaders is {v.Leaders}; one process holds at most one slot, and there are {processes}. Lower leaders, or raise processes."
            : null;
    }

    private static string? Ring(JobValues v)
    {
        int valueBits = v.Ring - (int)Math.Ceiling(Math.Log2(SelectedOf(v)));
        return valueBits < MinValueBits
            ? $"ring {v.Ring} leaves {valueBits} bits a value for {SelectedOf(v)} parties, fewer than {MinValueBits}. Use ring 32 or a smaller fraction."
            : null;
    }

    private static string? Start(JobValues v) => v.Model == TrainingPlan.ExternalModel && v.Start == StartModel.Random
        ? "model is external, and its tensors must be defined by a file. Set start to a safetensors file."
        : null;

    private static string? Evaluate(JobValues v) => v.Model == TrainingPlan.ExternalModel && v.Evaluate
        ? "model is external, and the server cannot evaluate it. Set evaluate to false; the parties' own metrics are reported."
        : null;

    private static string? Standardize(JobValues v) =>
        v is { Standardize: true, Model: TrainingPlan.ExternalModel } ? "standardize is true, but the server does not know the columns of model external. Set standardize to false."
        : Models.IsStandardized(v.Model) ? $"model is {v.Model}, but that prefix is added by standardize. Leave 'standardized:' out, and set standardize to true."
        : null;

    private static string? Schema(JobValues v) =>
        !v.HasSchema ? null
        : v.Model == TrainingPlan.ExternalModel ? "schema is set, but model external defines its own inputs. Leave schema out."
        : Models.IsPrepared(v.Model) ? $"model is {v.Model}, but that prefix is added by schema. Leave 'prepared:' out."
        : v.Standardize ? "schema is set, which scales the columns by itself. Leave standardize out."
        : null;

    private static string? Filtered(JobValues v) =>
        v.TextOf(CohortKeys.Where) is null || v.Task is not TrainingTask ? null
        : v.Model == TrainingPlan.ExternalModel ? "where is set, but with model external the trainer reads the data. Filter the rows there."
        : !v.HasSchema ? "where is set, and there is no schema to define its columns. Set schema, or leave it out."
        : null;

    private static string? Learned(JobValues v) => v.HasSchema || (v.Loss is null && v.ClassWeights.IsEmpty)
        ? null
        : $"{(v.Loss is null ? "class-weights" : "loss")} is set, and there is no schema to define the target. Set schema, or leave it out.";

    private static string? Intersect(JobValues v) =>
        v.Delivery.HasLeaders ? null
        : v.Sofl ? "mode is sofl, and layout plain has no leaders. Set layout to masked or rotating, or leave mode out."
        : v.LeadersIntersect ? "intersect is leaders, and layout plain has none. Set layout to masked or rotating, or intersect to coordinator."
        : null;

    private static string? ServerLearningRate(JobValues v) => v.ServerStep.Method == ServerMethod.None && v.ServerLearningRate > 0
        ? $"server-lr is {v.ServerLearningRate}, and server-optimizer none takes no steps of its own. Use server-optimizer momentum:0 for plain steps."
        : null;

    private static int SelectedOf(JobValues values) => (int)Math.Ceiling(values.Parties * values.Fraction);
}
