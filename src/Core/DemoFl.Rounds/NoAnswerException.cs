using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// A party cannot or will not answer a round. The message goes to the owner and the coordinator, so it must reveal nothing about the data
/// beyond the refusal.
/// </summary>
internal sealed class NoAnswerException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The cause that the coordinator is told.</summary>
    internal DeclineCause Cause { get; init; } = DeclineCause.Refused;

    /// <summary>Whether the job waits for the owner's decision, and then repeats the round.</summary>
    internal bool Waits { get; init; }
}
