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

    public static readonly DiagnosticCode NeverEqual = new(
        "never-equal",
        Analyst,
        "On the sample, a site function compares a column with a value that it cannot have, such as a yes-or-no column with a text.",
        "Compare a yes-or-no column with 1 or 0, and a column of categories with one of the schema's categories."
    );

    public static readonly DiagnosticCode NotASum = new(
        "not-a-sum",
        Analyst,
        "A summed function's result on the sample is not the sum of its results on two parts, so its total is not the pooled value.",
        "Return sums and counts, and pass centres and bin edges as arguments. Declare a term that is meant for each site with `by_site`."
    );

    public static readonly DiagnosticCode OrderBySite = new(
        "order-by-site",
        Analyst,
        "On the sample, the order of a summed array depends on the rows, so the sites would add unlike cells.",
        "Return the numbers with their labels, or put them into a fixed order, as `sort_index` and `reindex` do in pandas."
    );

    public static readonly DiagnosticCode BasisBySite = new(
        "basis-by-site",
        Analyst,
        "On the sample, a summed result has a term such as `scale(age)` or `poly(age, 2)`, which each site derives from its own rows.",
        "State the centre, knots or breaks, as in `scale(age, 60, 10)` or `poly(age, 2, raw = TRUE)`."
    );

    public static readonly DiagnosticCode SameSeed = new(
        "same-seed",
        Analyst,
        "A site function gives a random generator the same seed at every site, so the sites' draws are not independent.",
        "Use `demofl.rng(seed)` in Python, `set.seed(site_seed(seed))` in R, or `SiteFunctions.CreateRandom(seed)` in C#."
    );

    public static readonly DiagnosticCode DependsOnCalls = new(
        "depends-on-calls",
        Analyst,
        "On the sample, a site function's result depends on the job's earlier calls, which a site forgets when it restarts.",
        "Pass the function all that it needs as arguments, and keep only caches in global variables."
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
        "A site function is too slow on the sample, or cannot be run again, so some checks for mistakes were left out.",
        "Give a smaller `sample`, or compare a rehearsal with the result on the pooled rows."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode VersionsDiffer = new(
        "versions-differ",
        Analyst,
        "The sites have computed a result with different major versions of the interpreter or of a package.",
        "Ask the owners to install the same version, or rehearse with each and compare the results."
    );
}
