using DemoFl.V1;

namespace DemoFl.Relay.Services;

/// <summary>The diagnostics of a status, which travel as parallel lists of texts, codes and subjects.</summary>
internal static class StatusDiagnostics
{
    /// <summary>An earlier server sends only texts, which get the general code.</summary>
    public static IEnumerable<Diagnostic> Of(FederationStatus status)
    {
        bool hasCodes = status.WarningCodes.Count == status.Warnings.Count && status.WarningSubjects.Count == status.Warnings.Count;
        foreach (var (i, text) in status.Warnings.Index())
        {
            var found = hasCodes ? new Diagnostic(status.WarningCodes[i], status.WarningSubjects[i], text) : GeneralCodes.OfText(text);
            yield return found with
            {
                Audience = DiagnosticAudience.Operator,
            };
        }
    }

    /// <summary>Appends warnings. The lists are parallel afterwards, also in an earlier server's status.</summary>
    public static void Add(FederationStatus status, IEnumerable<Diagnostic> warnings)
    {
        Diagnostic[] all = [.. Of(status), .. warnings];
        status.Warnings.Clear();
        status.WarningCodes.Clear();
        status.WarningSubjects.Clear();
        foreach (var warning in all)
        {
            status.Warnings.Add(warning.Text);
            status.WarningCodes.Add(warning.Code);
            status.WarningSubjects.Add(warning.Subject);
        }
    }
}
