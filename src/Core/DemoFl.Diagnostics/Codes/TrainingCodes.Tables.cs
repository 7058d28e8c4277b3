using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

// The preparation of tables for a model, and trees.
internal static partial class TrainingCodes
{
    public static readonly DiagnosticCode ScalesNoisy = new(
        "scales-noisy",
        Analyst,
        "The columns' scales have noise at level `strict`: a few rows or the parties have changed since an earlier answer, the job "
            + "has a filter, a party dropped out, or a disclosure log is unusable.",
        "Use level `audited` for exact scales, if the owners allow it."
    );

    public static readonly DiagnosticCode ScalesApproximate = new(
        "scales-approximate",
        Analyst,
        "No site has enough values of a column for exact scales, so its bounds or noisy counts are used.",
        "Give the column a `center` and a `scale` in the schema."
    );

    public static readonly DiagnosticCode FeatureTooSparse = new(
        "feature-too-sparse",
        Analyst,
        "The model ignores a column in which too few rows have a value other than zero, because a mean would reveal them.",
        "Exclude the column in the schema, or add sites that have values in it."
    );

    public static readonly DiagnosticCode RareCategoriesMerged = new(
        "rare-categories-merged",
        Analyst,
        "At level `strict`, the model merges a column's categories that too few persons have, or ignores the column if only one "
            + "remains. Training would otherwise reveal those persons' outcomes.",
        "To choose the merging yourself, combine the categories in the schema. Level `audited` keeps them, if the owners allow it."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode FeatureConstant = new(
        "feature-constant",
        Analyst,
        "The model ignores a column that has one value as float32.",
        "If a blank means no, set `\"indicator\": true` in the schema. If the values lie close together, give the column a `center`"
            + " and a `scale`."
    );

    public static readonly DiagnosticCode ImputedMedianCoarse = new(
        "imputed-median-coarse",
        Analyst,
        "Over a quarter of a column's values lie in the bin of its imputed median, which is 1/32 of a standard deviation wide.",
        "Unless those values are equal, use the column's logarithm, or set `\"indicator\": true` in the schema."
    );

    public static readonly DiagnosticCode ScalingBoundsLoose = new(
        "scaling-bounds-loose",
        Owner,
        "The job scales a column by its bounds, and the middle 90 % of its distinct values span under 1 % of them.",
        "Narrow its `minimum` and `maximum` in the schema, or use its logarithm."
    );

    public static readonly DiagnosticCode FixedScaleSmall = new(
        "fixed-scale-small",
        Owner,
        "Values of a column lie many times its `scale` from its `center`, and the job does not standardise them.",
        "Raise its `scale` in the schema."
    );

    public static readonly DiagnosticCode TreeBinsCrowded = new(
        "tree-bins-crowded",
        Analyst,
        "Many of a column's values lie within one bin, so trees cannot separate them. Under an epsilon, noise can hide the case.",
        "Unless the values are equal, set the column's `minimum` and `maximum` in the schema close to them, or subtract a constant "
            + "at every site."
    );

    public static readonly DiagnosticCode TreeBinsRounded = new(
        "tree-bins-rounded",
        Analyst,
        "A column's values lie too close together for the number format of split thresholds, so it gets too few bins. "
            + "They need more than 14 digits, or float32 merges them in a column below 256, of which only the owner is told.",
        "Subtract a constant from the column at every site."
    );

    public static readonly DiagnosticCode TreeFeaturesShifted = new(
        "tree-features-shifted",
        Analyst,
        "XGBoost's float32 cannot hold the thresholds of a column, so the model subtracts a constant from it.",
        "Predict with DemoFl or `demofl.trees.dmatrix`, or subtract the constant before you pass rows to XGBoost."
    );

    public static readonly DiagnosticCode TreeTargetBoundsLoose = new(
        "tree-target-bounds-loose",
        Analyst,
        "Coopetitive trees scale the target by its bounds, and have ended without any split or with coarsely rounded leaf weights.",
        "Set the target's `minimum` and `maximum` in the schema close to its values."
    );

    public static readonly DiagnosticCode TreePredictionsBiased = new(
        "tree-predictions-biased",
        Analyst,
        "The predictions of coopetitive trees are still too low or too high, because boosting starts midway between the target's "
            + "bounds.",
        "Set those bounds close to the target's values, or raise `rounds` or `lr`."
    );

    public static readonly DiagnosticCode TreeEventsRare = new(
        "tree-events-rare",
        Analyst,
        "The events are too rare for exact Hessian sums over this many rows, so leaf values are imprecise.",
        "Use a sample of the rows without an event."
    );
}
