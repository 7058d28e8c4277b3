using DemoFl.Rounds.Functions;

namespace DemoFl.Coordinator.Calls;

/// <summary>A call that a driver has made and that has no outcome yet. It exists only in memory.</summary>
/// <param name="call">The call.</param>
/// <param name="previous">The answered call at the position before it, or null.</param>
internal sealed class PendingCall(FunctionCall call, StoredCall? previous)
{
    private readonly TaskCompletionSource<CallOutcome> _outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public FunctionCall Call => call;

    public StoredCall? Previous => previous;

    public Task<CallOutcome> Outcome => _outcome.Task;

    /// <summary>Whether the run has taken the call. Only <see cref="CallDesk"/> sets it, under its lock.</summary>
    public bool IsPosed { get; set; }

    /// <inheritdoc cref="IsPosed"/>
    public bool IsCancelled { get; set; }

    /// <summary>The sites that the call's round still waits for; empty while no round is open.</summary>
    public IReadOnlyList<string> Computing { get; set; } = [];

    public void Complete(CallOutcome outcome) => _outcome.TrySetResult(outcome);
}

/// <summary>The end of a <see cref="PendingCall"/>.</summary>
internal abstract record CallOutcome
{
    /// <summary>Its total is durable.</summary>
    public sealed record Answered(StoredCall Call) : CallOutcome;

    /// <summary>Some sites gave no result, so no total was revealed. The map has the codes of their faults, by their names.</summary>
    public sealed record Failed(IReadOnlyDictionary<string, string> Faults) : CallOutcome;

    public sealed record Cancelled : CallOutcome;
}
