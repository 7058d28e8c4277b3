using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about job files and runs of any task.</summary>
internal static class GeneralCodes
{
    public static readonly DiagnosticCode Uncoded = new(
        "uncoded",
        Analyst,
        "The warning comes from a program or a stored file that has no codes.",
        "Follow its text. Upgrade that program to get a specific code."
    );

    public static readonly DiagnosticCode JobPathAmbiguous = new(
        "job-path-ambiguous",
        Analyst,
        "A relative path in a job file names one file in the working directory and a different one beside the job file.",
        "Write the full path, or run the command in the job file's folder."
    );

    /// <summary>A warning that arrives as a text alone. Nothing else tells it from another, so the text is its subject too.</summary>
    public static Diagnostic OfText(string text) => Uncoded.Of(text.TrimEnd('.'), text);
}
