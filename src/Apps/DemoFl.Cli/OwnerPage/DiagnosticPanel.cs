using System.Text.Json.Nodes;

namespace DemoFl.Cli.OwnerPage;

/// <summary>The node's warnings and notes since its start, newest first.</summary>
internal sealed class DiagnosticPanel(DiagnosticSink? sink)
{
    private IEnumerable<DiagnosticSink.Entry> Newest => Enumerable.Reverse(sink?.Entries ?? []);

    public Panel Read() =>
        Panel.Read("Since the node’s start", "These stay at your site. The manual explains each code.", () => Newest.Select(EntryOf));

    /// <summary>The records of the panel's entries, each with its time.</summary>
    public JsonArray ToJson() => new([.. Newest.Take(Panel.MaxEntries).Select(ObjectOf)]);

    private static JsonObject ObjectOf(DiagnosticSink.Entry entry)
    {
        var fields = DiagnosticJson.ObjectOf(entry.Diagnostic);
        fields["time"] = entry.Time;
        return fields;
    }

    private static PanelEntry EntryOf(DiagnosticSink.Entry entry)
    {
        var diagnostic = entry.Diagnostic;
        string title = $"{diagnostic.Severity}: {diagnostic.Code}{(diagnostic.IsIgnored ? " (ignored)" : "")}";
        string text = TextTable.Printable(diagnostic.Text);
        return diagnostic is { IsWarning: true, IsIgnored: false }
            ? new PanelEntry(title) { Time = entry.Time, Warnings = [text] }
            : new PanelEntry(title, text) { Time = entry.Time };
    }
}
