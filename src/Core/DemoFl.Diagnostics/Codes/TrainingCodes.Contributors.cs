using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

// Figures that few sites contribute to, within a job and between two jobs.
internal static partial class TrainingCodes
{
    public static readonly DiagnosticCode MetricWithheld = new(
        "metric-withheld",
        Analyst,
        "Fewer than `k-min` parties of a round report a loss, an accuracy or a named metric, so the round does not reveal it.",
        "Let every trainer report the metric, or none."
    );

    public static readonly DiagnosticCode MetricUncounted = new(
        "metric-uncounted",
        Analyst,
        "A round does not reveal a metric that a party lacks, because no earlier round had counted `k-min` others. That happens in the "
            + "first round of clipped averaging, after a restart, and with a `fraction` below 1.",
        "Let every trainer report the metric."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode MeasuredOnce = new(
        "measured-once",
        Analyst,
        "A training round reports no metrics, because an evaluation round has just measured its model, perhaps with other parties.",
        "Read the model's metrics under `evaluations`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode EvaluationWithheld = new(
        "evaluation-withheld",
        Analyst,
        "A model of a table has no evaluation, because fewer than `k-min` sites hold out rows or the owners have not approved changed "
            + "sites. Or a site does not evaluate, because the model may have been trained on the rows or persons that it holds out.",
        "Hold out rows at more sites, or at none, and keep the same sites. After a table has changed, train a new model with a `schema`, "
            + "and ask the owners to keep a column of identifiers."
    );

    public static readonly DiagnosticCode AucWithheld = new(
        "auc-withheld",
        Analyst,
        "Fewer than `k-min` sites hold out rows of more than one class, so the mean of their AUCs is left out.",
        "Hold out more rows, or use the task `validate` for the pooled AUC."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode FeatureAtFewSites = new(
        "feature-at-few-sites",
        Analyst,
        "Fewer than `k-min` sites contribute values of a column, so its mean and standard deviation have noise.",
        "Add sites, or leave the column out of the schema."
    );

    public static readonly DiagnosticCode JobsExposeSite = new(
        "jobs-expose-site",
        Analyst,
        "The sites of two jobs on the same data differ by fewer than `k-min`, so their results together can reveal those sites' parts.",
        "Pass on only one of the results, and keep the same `sites` in later jobs or set an `epsilon`."
    );

    public static readonly DiagnosticCode ExposedByJobs = new(
        "exposed-by-jobs",
        Owner,
        "Other sites have trained both with and without this one, so the difference of the results can reveal its update or totals.",
        "Ask the analysts to pass on only one result. To prevent it, require an epsilon in the policy."
    );
}
