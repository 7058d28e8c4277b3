using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>Findings about the evaluation of the owners' own models.</summary>
internal static class EvaluationCodes
{
    public static readonly DiagnosticCode AucAveraged = new(
        "auc-averaged",
        Analyst,
        "A trainer's metric is named like an AUC. It is averaged over sites or batches, and can be far from that of the pooled examples.",
        "Evaluate the model with the task `evaluate` and `curves: true`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode EvaluationPartial = new(
        "evaluation-partial",
        Analyst,
        "Some sites have no validation examples, or do not report a metric, so a figure describes only the others.",
        "Give every trainer validation data and the same metrics, or name the job's `sites`."
    );

    public static readonly DiagnosticCode EvaluationSkipped = new(
        "evaluation-skipped",
        Analyst,
        "Under `group-median` there are no evaluation rounds, so trainers that validate only in those, like Flower clients, never do.",
        "Measure the final model with the task `evaluate`."
    );

    public static readonly DiagnosticCode LocalTensorsUntrained = new(
        "local-tensors-untrained",
        Analyst,
        "Some sites validated a trained model with local tensors that were never trained, so the figures understate the model. It is a "
            + "note for parties that a `fraction` has not sampled yet.",
        "Use a job's final model with the trainers that trained it. Owners keep their tensors through a restart with `local_path=`."
    );

    public static readonly DiagnosticCode AccuracyUnitAmbiguous = new(
        "accuracy-unit-ambiguous",
        Analyst,
        "A round has no accuracy, because some parties report it in percent and others a value of at most 1, which may be a fraction. "
            + "It is a note before the last round, unless the job stops early or sets `best-by`. "
            + "A job that decides by accuracy is refused once the values in percent exceed 10.",
        "Let all trainers report the accuracy as a fraction from 0 to 1."
    );

    public static readonly DiagnosticCode CurveWithheld = new(
        "curve-withheld",
        Analyst,
        "A class has no curve, because too few examples are in it or outside it, or because its scores hardly vary.",
        "Add sites or validation examples, and check the model's output."
    );

    public static readonly DiagnosticCode SiteHasOneClass = new(
        "site-has-one-class",
        Analyst,
        "All validation examples of a site have one class. It has no AUC of its own, and the pooled AUC also rewards telling sites apart.",
        "Check that the site's labels are as intended."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };
}
