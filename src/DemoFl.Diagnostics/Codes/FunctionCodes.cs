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

    public static readonly DiagnosticCode OrderBySite = new(
        "order-by-site",
        Analyst,
        "On the sample, the order of a summed array in Python depends on the rows, so the sites would add unlike cells.",
        "Return the pandas object with its labels instead of its `values`, or put it into a fixed order with `sort_index` or `reindex`."
    );

    public static readonly DiagnosticCode BasisBySite = new(
        "basis-by-site",
        Analyst,
        "A total in R has a term such as `scale(age)` or `poly(age, 2)`, which each site has derived from its own rows.",
        "State the centre, knots or breaks, as in `scale(age, 60, 10)` or `poly(age, 2, raw = TRUE)`."
    );
}
