namespace DemoFl.Tables;

/// <summary>A file violates its schema. The message has one line per violation, free of terminal escapes.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class MisfitException(string message) : FormatException(message)
{
    /// <summary>The violation that stands for all: a missing column if there is one.</summary>
    internal Misfit? First { get; init; }
}
