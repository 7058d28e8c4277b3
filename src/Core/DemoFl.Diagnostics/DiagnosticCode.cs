namespace DemoFl.Diagnostics;

/// <summary>The declaration of a kind of diagnostic. Scripts use the name, so a released one stays.</summary>
/// <param name="Name">Lower-case words with hyphens.</param>
/// <param name="Audience">The usual reader.</param>
/// <param name="Explanation">A sentence for the reference page, in Markdown.</param>
/// <param name="Remedy">A sentence that says what to do.</param>
internal sealed record DiagnosticCode(string Name, DiagnosticAudience Audience, string Explanation, string Remedy)
{
    public DiagnosticSeverity Severity { get; init; }

    /// <summary>A diagnostic about the whole job or process.</summary>
    public Diagnostic Of(string text) => Of("", text);

    /// <summary>A diagnostic about one subject. The text gets a final full stop if it lacks one.</summary>
    public Diagnostic Of(string subject, string text)
    {
        string sentence = text is [.., '.' or '?'] ? text : $"{text}.";
        return new(Name, subject, Excerpt.OfMessage(sentence)) { Severity = Severity, Audience = Audience };
    }
}
