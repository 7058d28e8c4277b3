namespace DemoFl.Tables;

/// <summary>A file violates its schema. The message has one line per violation, free of terminal escapes.</summary>
internal sealed class MisfitException(string message) : FormatException(message)
{
    /// <summary>The violation that stands for all: a missing column if there is one.</summary>
    internal Misfit? First { get; init; }

    /// <summary>The cause for the analyst if it is no violation, as a clause without a cell, line, count or path.</summary>
    internal string? Told { get; init; }

    /// <summary>Whether no row decides this refusal, so that <see cref="Told"/> may be said under differential privacy.</summary>
    internal bool IsIndependentOfRows { get; init; }
}
