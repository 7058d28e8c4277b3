namespace DemoFl.Learning;

/// <summary>Aggregation succeeded, but the sum is not a valid result of the round. The message gives the reason.</summary>
internal sealed class UnusableSumException(string message) : Exception(message)
{
    /// <summary>The reason for the nodes, if the message quotes the user's code and so stays with the analyst; otherwise null.</summary>
    internal string? Told { get; init; }

    /// <summary>Whether a repeat of the round would be as wrong, so that the run fails at once.</summary>
    internal bool EndsRun { get; init; }

    /// <summary>A refusal of the job's result, with its cause and its fix. The round is not committed, and the run fails.</summary>
    internal static UnusableSumException Refusal(string reason) => new(reason) { EndsRun = true };
}
