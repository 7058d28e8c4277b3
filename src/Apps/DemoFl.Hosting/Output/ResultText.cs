namespace DemoFl.Hosting.Output;

/// <summary>A query's result as a command prints it.</summary>
internal static class ResultText
{
    /// <summary>Records the result's diagnostics in the sink, and returns its text without the lines of ignored codes.</summary>
    public static string Of(string text, IEnumerable<Diagnostic> diagnostics)
    {
        foreach (var diagnostic in diagnostics)
        {
            DiagnosticSink.Admit(diagnostic);
        }

        string[] tags = [.. DiagnosticSink.Current?.Ignored.Select(Diagnostic.TagOf) ?? []];
        var kept = text.Split('\n').Where(line => !IsIgnored(line));
        return string.Join('\n', kept);

        bool IsIgnored(string line) => tags.Any(tag => line.TrimEnd().EndsWith(tag, StringComparison.Ordinal));
    }
}
