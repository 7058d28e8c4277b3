using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about training, and about the rounds of any job.</summary>
internal static partial class TrainingCodes
{
    public static readonly DiagnosticCode AveragingInexact = new(
        "averaging-inexact",
        Analyst,
        "A round is not exact federated averaging: values were clipped, or `max-samples` capped a party's weight. With compression,"
            + " clipping counts only if the next update cannot make up for it.",
        "Raise `clip` or `max-samples`, or use exact averaging."
    );

    public static readonly DiagnosticCode AveragingImprecise = new(
        "averaging-imprecise",
        Analyst,
        "A round has 2,000 parties or more, so its mean in 32 bits has only about three correct digits.",
        "Set `ring` to 64, which doubles the upload, or lower `fraction`."
    );

    public static readonly DiagnosticCode ModelUnchanged = new(
        "model-unchanged",
        Analyst,
        "Training rounds changed no tensor of the model, although it has not converged.",
        "Check that each trainer returns the weights that it trains, that its learning rate is above 0, and that a strategy applies"
            + " the updates."
    );

    public static readonly DiagnosticCode TrainingFiguresOnly = new(
        "training-figures-only",
        Analyst,
        "The job stops early by figures of the trainers' own models during local training. The global model can be much worse.",
        "Give the trainers validation data."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode FiguresMixed = new(
        "figures-mixed",
        Analyst,
        "Only some parties validate in training rounds, and the others measure their training. The mean of both is left out. It is a "
            + "note if evaluation rounds or the server's test data rank the models.",
        "Give all trainers validation data, or none."
    );

    public static readonly DiagnosticCode ValidationDataMissing = new(
        "validation-data-missing",
        Analyst,
        "An evaluation round has asked parties that have no validation data. Its figures are those of the others, if there are `k-min`.",
        "Give every party validation data, or leave `evaluate-every` out."
    );

    public static readonly DiagnosticCode RankedBySample = new(
        "ranked-by-sample",
        Analyst,
        "With a `fraction`, a training round's figures are of a sample of the parties, and cannot be compared with another round's. It "
            + "is a note unless the job sets `patience`, `best-by` or a target.",
        "Give all trainers validation data and set `evaluate-every`, or leave `fraction` at 1."
    );

    public static readonly DiagnosticCode RankedByOtherParties = new(
        "ranked-by-other-parties",
        Analyst,
        "A party was lost or has joined, so `patience` starts afresh, and the best model may be chosen among figures of different "
            + "parties. It is a note unless the job sets `patience` or `best-by`.",
        "Set `on-party-lost` to `wait`."
    );

    public static readonly DiagnosticCode StopAccuracyAmbiguous = new(
        "stop-accuracy-ambiguous",
        Analyst,
        "`stop-accuracy` ended the run in its first round, at a high loss, so an accuracy that was read as a fraction may be in percent.",
        "Let the trainers report accuracy as a fraction from 0 to 1."
    );

    public static readonly DiagnosticCode PartyExposed = new(
        "party-exposed",
        Analyst,
        "A party was lost or joined, so a difference of sums can cover fewer than `k-min` parties, this one among them.",
        "Leave `on-party-lost` out, or set an `epsilon`. Tell the owner if that node does not return."
    );

    public static readonly DiagnosticCode SamplingExposes = new(
        "sampling-exposes",
        Analyst,
        "The parties cannot be sampled in groups, so every round takes all of them. Under `on-party-lost: continue` they are sampled "
            + "individually, and the sums of several rounds can be solved for each party's mean update.",
        "Leave `fraction` at 1, or use twice `k-min` parties and leave `on-party-lost` out."
    );

    public static readonly DiagnosticCode PartyLeftOut = new(
        "party-left-out",
        Analyst,
        "A site is not among the job's fixed parties, because it joined after the roll call, or missed that of a job that can do "
            + "without it. In federated averaging, `k-min` such sites form a group of their own.",
        "To include it, name it in `sites` and start a new job. A custom trainer needs `on-party-lost: continue`."
    );

    public static readonly DiagnosticCode SgdImplied = new(
        "sgd-implied",
        Analyst,
        "A linear model is trained by SGD and will not be the pooled fit, because the job sets `rounds`, `start`, `loss` or "
            + "`class-weights`.",
        "Set `solver` to `lbfgs` for the pooled fit, or to `sgd` to confirm."
    );

    public static readonly DiagnosticCode SgdFallback = new(
        "sgd-fallback",
        Analyst,
        "The run uses SGD instead of L-BFGS, because a node has a custom trainer.",
        "Use the built-in trainer, or set `solver` to `sgd`."
    );

    public static readonly DiagnosticCode FitInterrupted = new(
        "fit-interrupted",
        Analyst,
        "A fit by L-BFGS ended early, so its last model may be a poor trial step. The report drops this warning once the run "
            + "succeeds.",
        "Use `best.safetensors`, or resume the run."
    );

    public static readonly DiagnosticCode PoissonRateHigh = new(
        "poisson-rate-high",
        Analyst,
        "The target's maximum in the schema times `lr` exceeds 5, so the loss `poisson` can diverge.",
        "Set `lr` to about 0.1 divided by the mean count, or use trees."
    );

    public static readonly DiagnosticCode SumCorrupt = new(
        "sum-corrupt",
        Analyst,
        "A sum or an update failed its check, for example because of a flipped bit, and was not used.",
        "If it recurs, test the memory of the nodes and the server, and check that all run the published program."
    );

    public static readonly DiagnosticCode StrategyFailed = new(
        "strategy-failed",
        Analyst,
        "The job's strategy failed, which aborted a round. The text has its first error, which the parties do not receive.",
        "Fix the strategy, and resume the run."
    );

    public static readonly DiagnosticCode RuleExcludesParties = new(
        "rule-excludes-parties",
        Analyst,
        "A robust aggregation rule excluded the same parties in every round, so the model lacks their data. Random selection would "
            + "do that with a chance of at most 0.1 %.",
        "If they are honest, use a rule that selects no parties, such as `geometric-median`."
    );

    public static readonly DiagnosticCode RuleCapsUpdates = new(
        "rule-caps-updates",
        Analyst,
        "A value of the model changes by at least half of a robust rule's cap of 65,536 a round, so it may lag behind.",
        "Scale the features."
    );

    public static readonly DiagnosticCode NoiseExceedsUpdates = new(
        "noise-exceeds-updates",
        Analyst,
        "With `unit: owner`, the job has so few parties that the averaged noise on each weight exceeds a tenth of a whole update's "
            + "norm.",
        "Add parties, raise `epsilon`, or set `unit` to `record`."
    );

    public static readonly DiagnosticCode BuffersNoised = new(
        "buffers-noised",
        Analyst,
        "With `unit: owner`, the buffers of the start file get noise too.",
        "Keep running statistics and constants local, with the trainer's `local=`."
    );
}
