namespace DemoFl.Cli.Commands;

/// <summary>The part of the output of <c>data describe</c> and <c>data check</c> that names what is left out or assumed.</summary>
internal static class TableRemarks
{
    public static void Write(TextWriter output, IEnumerable<(string Column, string Reason)> notLearned, IEnumerable<Diagnostic> notes)
    {
        foreach (var columns in notLearned.GroupBy(c => c.Reason, c => c.Column))
        {
            output.WriteLine(TextTable.Printable($"Not learned from: {string.Join(", ", columns)} - {columns.Key}."));
        }

        foreach (var note in notes.Where(DiagnosticSink.Admit))
        {
            output.WriteLine(TextTable.Printable(note.ToString()));
        }
    }

    /// <summary>Passes the sink the diagnostics that only the JSON output shows.</summary>
    public static void Record(IEnumerable<Diagnostic> notes)
    {
        foreach (var note in notes)
        {
            _ = DiagnosticSink.Admit(note);
        }
    }
}
