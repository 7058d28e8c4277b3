namespace DemoFl.Learning;

/// <summary>The vectors came together, but what they add up to cannot be a round's result; the text says why.</summary>
public sealed class UnusableSumException(string message) : Exception(message)
{
    /// <summary>The reason for the nodes, if the message quotes the user's code and so stays with the analyst; otherwise null.</summary>
    internal string? Told { get; init; }
}
