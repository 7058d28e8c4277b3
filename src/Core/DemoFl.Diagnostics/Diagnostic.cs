using System.Text.Json.Serialization;

namespace DemoFl.Diagnostics;

/// <summary>The weight of a <see cref="Diagnostic"/>.</summary>
public enum DiagnosticSeverity
{
    /// <summary>A result may be wrong, or something may be exposed.</summary>
    Warning,

    /// <summary>A fact about correct use. A note is in no list of warnings, and fails nothing.</summary>
    Note,
}

/// <summary>The reader of a <see cref="Diagnostic"/>. The user of a local run is all three.</summary>
public enum DiagnosticAudience
{
    /// <summary>The author of a job, and the readers of its result.</summary>
    Analyst,

    /// <summary>The owner of a node's data. These diagnostics never leave the node.</summary>
    Owner,

    /// <summary>The person who runs the process.</summary>
    Operator,
}

/// <summary>A warning or a note. Its code and its subject decide whether it repeats another one. Immutable.</summary>
[JsonConverter(typeof(DiagnosticJson))]
public sealed record Diagnostic
{
    internal Diagnostic(string code, string subject, string text)
    {
        Code = code;
        Subject = subject;
        Text = text;
    }

    /// <summary>A stable name, such as <c>job-path-ambiguous</c>. The manual's reference of diagnostics explains each.</summary>
    public string Code { get; }

    /// <summary>Whether it is a warning or a note.</summary>
    public DiagnosticSeverity Severity { get; internal init; }

    /// <summary>Its intended reader.</summary>
    public DiagnosticAudience Audience { get; internal init; }

    /// <summary>The site, file, column, tensor or question that it is about; empty for the whole job or process.</summary>
    public string Subject { get; internal init; }

    /// <summary>Sentences for people. The wording may change between releases.</summary>
    public string Text { get; internal init; }

    /// <summary>Whether the caller has asked to ignore its code.</summary>
    public bool IsIgnored { get; internal init; }

    /// <summary>Equal for a diagnostic and its repeats.</summary>
    internal (string Code, string Subject) Key => (Code, Subject);

    internal bool IsWarning => Severity == DiagnosticSeverity.Warning;

    /// <summary>The line that the command prints: the severity, the text, and the code in brackets.</summary>
    public override string ToString() => $"{Severity}: {Text} {TagOf(Code)}";

    /// <summary>The end of every printed diagnostic with this code.</summary>
    internal static string TagOf(string code) => $"[{code}]";

    internal bool Is(DiagnosticCode code) => Code == code.Name;

    /// <summary>The same finding within a file, a site or a plan's question, which then begins its subject and its text.</summary>
    internal Diagnostic Within(string place) =>
        this with
        {
            Subject = Subject.Length == 0 ? place : $"{place}: {Subject}",
            Text = $"{place}: {Text}",
        };

    /// <summary>The same finding, made from one owner's data.</summary>
    internal Diagnostic ForOwner() => this with { Audience = DiagnosticAudience.Owner };
}
