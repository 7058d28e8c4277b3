using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about site functions.</summary>
internal static class FunctionCodes
{
    public static readonly DiagnosticCode TotalImprecise = new(
        "total-imprecise",
        Analyst,
        "A total is so close to zero that rounding to fixed point at the sites may have changed it by more than 1e-9 of its value.",
        "Scale the numbers up in the site function, or split the call: a result of up to 16,384 numbers has a much finer step."
    );

    public static readonly DiagnosticCode CodeEdited = new(
        "code-edited",
        Analyst,
        "A file of the site functions has been edited while their job is open. The job keeps the version with which it was opened.",
        "Open a new job to run the edited code."
    );

    public static readonly DiagnosticCode SameSeed = new(
        "same-seed",
        Analyst,
        "A site function gives a random generator the same seed at every site, which is wrong if the sites must draw independently.",
        "Use `demofl.rng(seed)` in Python, `set.seed(site_seed(seed))` in R, or `SiteFunctions.CreateRandom(seed)` in C#."
    );

    public static readonly DiagnosticCode ChainedAssignment = new(
        "chained-assignment",
        Analyst,
        "A site function changes a table through a selection, as `table[\"x\"].fillna(0, inplace=True)` does. pandas 3 ignores that.",
        "Assign in one step, as in `table[\"x\"] = table[\"x\"].fillna(0)`."
    );

    public static readonly DiagnosticCode KeptColumns = new(
        "kept-columns",
        Analyst,
        "The job uses columns that site functions have computed. The rules on small cells do not cover them, so it counts as code.",
        "Allow for one call and the round's numbers in the project's `max-calls` and `max-numbers`, for each round of such a job."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode WorkspaceNotRemoved = new(
        "workspace-not-removed",
        Owner,
        "The node cannot check or remove a project's workspace, so patients' data may stay on its disk for too long.",
        "Empty it with `demofl node project NAME --empty-workspace`, or delete the named folder."
    );

    public static readonly DiagnosticCode ChecksIncomplete = new(
        "checks-incomplete",
        Analyst,
        "A site function gives no result on the sample or on its parts, so some checks for mistakes were left out.",
        "Give a `sample` on which it runs, or compare a rehearsal with the result on the pooled rows."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode VersionsDiffer = new(
        "versions-differ",
        Analyst,
        "The sites, or the sites and the analyst, have different major versions of the interpreter or of a package.",
        "Install the sites' version for the sample and for rehearsals, and ask the owners to agree on one if theirs differ."
    );
}
