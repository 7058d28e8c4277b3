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
}
