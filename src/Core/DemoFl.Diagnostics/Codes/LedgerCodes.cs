using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about jobs with the layout <c>ledger</c>.</summary>
internal static class LedgerCodes
{
    public static readonly DiagnosticCode GrowingNoise = new(
        "ledger-growing-noise",
        Analyst,
        "With a decaying epsilon and a step that ignores it, the noise of more than ten blocks usually ruins the model.",
        "Leave `lr-schedule` out, or use the uniform schedule."
    );

    public static readonly DiagnosticCode DecayWithBounds = new(
        "ledger-decay-with-bounds",
        Analyst,
        "A decaying epsilon amounts to about one gradient step, which learns little from columns that are scaled by a schema's bounds.",
        "Use the uniform schedule, unless the values are centred within tight bounds."
    );

    public static readonly DiagnosticCode ExactScales = new(
        "ledger-exact-scales",
        Analyst,
        "Without a schema, the model file holds the exact column means and standard deviations, which epsilon does not cover.",
        "Set `schema` to use public bounds."
    );

    public static readonly DiagnosticCode BatchUnused = new(
        "ledger-batch-unused",
        Analyst,
        "The job sets `batch`, which does not apply to a ledger.",
        "Set `mini-batch` instead."
    );

    public static readonly DiagnosticCode ExactGradients = new(
        "ledger-exact-gradients",
        Owner,
        "The job names no epsilon, so every party sees the others' exact gradients, which can reveal rows.",
        "Set `epsilon` to add noise, or set it to 0 to accept that."
    );

    public static readonly DiagnosticCode LargeNoise = new(
        "ledger-large-noise",
        Analyst,
        "The noise in the mean gradient of all rows and blocks has an L2 norm above 0.005, so the model may not converge. The check "
            + "uses the number of rows, which epsilon does not hide.",
        "Evaluate the model before you use it. A larger epsilon, more rows or fewer columns help."
    );

    public static readonly DiagnosticCode FewBlocks = new(
        "ledger-few-blocks",
        Analyst,
        "A ledger with noise and the adaptive step has fewer than 50 blocks, and may not converge.",
        "Set `rounds` to 50 or more."
    );

    public static readonly DiagnosticCode LargeStep = new(
        "ledger-large-step",
        Analyst,
        "In a ledger with noise, the last learning rate times a party's rows is above 8, so gradient descent may be unstable.",
        "Lower `lr`, or leave `lr` and `lr-schedule` out."
    );

    public static readonly DiagnosticCode UnclippedGradients = new(
        "ledger-unclipped-gradients",
        Analyst,
        "The default aggregation rule compares only directions, so under noise it admits poisoned gradients of any length.",
        "Set `lr-schedule` to `adaptive`, which clips them, or set `rule`. The value `nearest` accepts the risk."
    );

    public static readonly DiagnosticCode NotConverged = new(
        "ledger-not-converged",
        Analyst,
        "The finished model of a ledger without noise has a clearly higher log loss than a logistic regression on the rows at hand.",
        "Use the adaptive step, raise `rounds`, and compare the parties' units."
    );

    public static readonly DiagnosticCode PartiesExcluded = new(
        "ledger-parties-excluded",
        Analyst,
        "The default aggregation rule excluded a party from over 80 % of the blocks. The check needs 50 blocks and no noise.",
        "Compare the parties' units and classes. Set `rule` to `mean` if all are honest, or to `nearest` to accept this."
    );

    public static readonly DiagnosticCode PartiesOmitted = new(
        "ledger-parties-omitted",
        Analyst,
        "The writers omitted a party from over 80 % of the blocks. The check needs 50 blocks and no noise.",
        "Set `min-gradients` to wait for parties that are slow or offline."
    );

    public static readonly DiagnosticCode PoorFit = new(
        "ledger-poor-fit",
        Owner,
        "The model of an adaptive ledger with noise fits this machine's rows clearly worse than a logistic regression. Epsilon does "
            + "not cover this finding, so it is in no report.",
        "Use a schema with narrow public bounds around typical values, and compare the parties' units and classes."
    );

    public static readonly DiagnosticCode Overfitted = new(
        "ledger-overfitted",
        Analyst,
        "A neural network's log loss is clearly higher on held-out rows than on training rows. The check needs held-out rows and no "
            + "noise.",
        "Use fewer columns or units, or the adaptive step with a larger `l2-penalty`."
    );

    public static readonly DiagnosticCode StepFallback = new(
        "ledger-step-fallback",
        Analyst,
        "A stored ledger with a decaying epsilon keeps the schedule `sqrt`, which often does not converge.",
        "Start a new ledger."
    );

    public static readonly DiagnosticCode BlocksMissing = new(
        "ledger-blocks-missing",
        Operator,
        "A resumed ledger without noise lacks blocks that it once had, and writes them again. One with noise is refused.",
        "To keep the earlier blocks and their hashes, restore them from a copy."
    );

    public static readonly DiagnosticCode VotesLost = new(
        "ledger-votes-lost",
        Operator,
        "A peer's block has a vote of this institution that its folder lacks. The folder is an older copy, so the institution may "
            + "vote twice on the open block.",
        "Compare the last hash with a peer's, by `demofl ledger verify --expect`."
    );
}
