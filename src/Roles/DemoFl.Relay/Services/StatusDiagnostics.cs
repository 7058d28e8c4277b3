using DemoFl.V1;

namespace DemoFl.Relay.Services;

/// <summary>The diagnostics of a status, which travel as parallel lists of texts, codes and subjects.</summary>
internal static class StatusDiagnostics
{
    public static IEnumerable<Diagnostic> Of(FederationStatus status)
    {
        foreach (var (code, subject, text) in status.WarningCodes.Zip(status.WarningSubjects, status.Warnings))
        {
            yield return new Diagnostic(code, subject, text) { Audience = DiagnosticAudience.Operator };
        }
    }

    public static void Add(FederationStatus status, IEnumerable<Diagnostic> warnings)
    {
        foreach (var warning in warnings)
        {
            status.Warnings.Add(warning.Text);
            status.WarningCodes.Add(warning.Code);
            status.WarningSubjects.Add(warning.Subject);
        }
    }
}
