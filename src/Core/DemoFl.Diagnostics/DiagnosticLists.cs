namespace DemoFl.Diagnostics;

/// <summary>The views of a list of diagnostics that reports and results share.</summary>
internal static class DiagnosticLists
{
    /// <summary>The first of each code and subject.</summary>
    public static IEnumerable<Diagnostic> WithoutRepeats(this IEnumerable<Diagnostic> diagnostics) =>
        diagnostics.DistinctBy(diagnostic => diagnostic.Key);

    /// <summary>The warnings that are not ignored.</summary>
    public static IEnumerable<Diagnostic> Warnings(this IEnumerable<Diagnostic> diagnostics) =>
        diagnostics.Where(diagnostic => diagnostic is { IsWarning: true, IsIgnored: false });

    /// <summary>The content of a list named <c>warnings</c>.</summary>
    public static IEnumerable<string> WarningTexts(this IEnumerable<Diagnostic> diagnostics) =>
        diagnostics.Warnings().Select(diagnostic => diagnostic.Text);
}
