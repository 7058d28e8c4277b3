using System.Collections.ObjectModel;

namespace DemoFl.Sdk;

/// <summary>An event of a job or a node. Immutable.</summary>
public sealed class FederationProgress
{
    internal FederationProgress(string message) => Message = message;

    internal FederationProgress(Diagnostic diagnostic)
        : this(diagnostic.Text)
    {
        Diagnostic = diagnostic;
        Level = diagnostic.IsWarning ? LogLevel.Warning : LogLevel.Information;
    }

    /// <summary>A line for people.</summary>
    public string Message { get; }

    /// <summary>Whether the event is a warning.</summary>
    public bool IsWarning => Diagnostic is { IsWarning: true };

    /// <summary>The record of a warning or a note, with its code; null for other events.</summary>
    public Diagnostic? Diagnostic { get; }

    /// <summary>The round of a commit or of new metrics, as the history counts; null for other events, and for those of a node.</summary>
    public int? Round { get; internal init; }

    /// <summary>The metrics of that round's model that are new, named as in <see cref="FederationResult.History"/>.</summary>
    public IReadOnlyDictionary<string, double> Metrics { get; internal init; } = ReadOnlyDictionary<string, double>.Empty;

    internal LogLevel Level { get; init; } = LogLevel.Information;

    /// <summary>The message, with the severity and the code of a diagnostic.</summary>
    public override string ToString() => Diagnostic?.ToString() ?? Message;
}
