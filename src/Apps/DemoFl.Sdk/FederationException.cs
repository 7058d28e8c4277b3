namespace DemoFl.Sdk;

/// <summary>A call has failed. The message gives the cause and the remedy, and a trainer's exception is the inner one.</summary>
public sealed class FederationException(string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>Whether the same call may succeed later, as when no server answers or a port is in use.</summary>
    public bool IsTransient { get; init; }

    /// <summary>Whether the work is done, and the call fails only because of the option <c>FailOnWarning</c>.</summary>
    public bool IsDueToWarnings { get; internal init; }

    /// <summary>The result that such a call would have returned; otherwise null.</summary>
    public FederationResult? Result { get; internal init; }

    /// <summary>The number of the job that such a call has queued; otherwise null.</summary>
    public int? SubmittedJob { get; internal init; }

    /// <summary>The call's warnings and notes before it failed.</summary>
    public IReadOnlyList<Diagnostic> Diagnostics { get; internal set; } = [];
}
