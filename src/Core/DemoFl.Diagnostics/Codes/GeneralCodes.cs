using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about job files and runs of any task.</summary>
internal static class GeneralCodes
{
    public static readonly DiagnosticCode Uncoded = new(
        "uncoded",
        Analyst,
        "The warning comes from a program or a stored file that has no codes.",
        "Follow its text."
    );

    public static readonly DiagnosticCode JobPathAmbiguous = new(
        "job-path-ambiguous",
        Analyst,
        "A relative path in a job file names one file in the working directory and a different one beside the job file.",
        "Write the full path, or run the command in the job file's folder."
    );

    public static readonly DiagnosticCode InputChanged = new(
        "job-input-changed",
        Analyst,
        "The job's schema or start model has changed since the run began, and the run resumes with its own copy.",
        "Start a new run to use the changed file."
    );

    public static readonly DiagnosticCode LocalKeyUnused = new(
        "local-key-unused",
        Analyst,
        "A job for a service sets `partition` or `processes`, which only a local run uses.",
        "Leave the key out."
    );

    public static readonly DiagnosticCode RunMayNotFit = new(
        "run-may-not-fit",
        Operator,
        "A dry run estimates more memory or disk space than the machine has.",
        "Use fewer processes, or name another `--folder`."
    );

    public static readonly DiagnosticCode PlainAggregation = new(
        "plain-aggregation",
        Operator,
        "A local run has `layout: plain`, so the server sees every update.",
        "Leave `layout` out for secure aggregation."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode LocalLedgerWithoutNoise = new(
        "local-ledger-without-noise",
        Operator,
        "A local ledger has no `epsilon`, so every party sees every gradient.",
        "Set `epsilon` to add noise."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    /// <summary>A warning that arrives as a text alone. Nothing else tells it from another, so the text is its subject too.</summary>
    public static Diagnostic OfText(string text) => StoredWarnings.Recognise(text) ?? Uncoded.Of(text.TrimEnd('.'), text);
}
