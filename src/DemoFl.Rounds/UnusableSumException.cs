namespace DemoFl.Learning;

/// <summary>Aggregation succeeded, but the sum is not a valid result of the round. The message gives the reason.</summary>
public sealed class UnusableSumException(string message) : Exception(message)
{
    /// <summary>The reason for the nodes, if the message quotes the user's code and so stays with the analyst; otherwise null.</summary>
    internal string? Told { get; init; }
}
