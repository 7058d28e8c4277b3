namespace DemoFl.Protocol;

/// <summary>A coordinator's wait for nodes after one step, read from the timers that it acts on. Immutable.</summary>
/// <param name="Phase">Its phase.</param>
/// <param name="Lack">The event that describes the missing nodes now; null in a phase that waits for none.</param>
/// <param name="Deadline">The latest end of the wait, on the machine's clock; null if it has none.</param>
/// <param name="Then">The consequence of that deadline.</param>
internal sealed record CoordinatorWait(CoordinatorPhase Phase, CoordinatorEvent? Lack, TimeSpan? Deadline = null, WaitEnd Then = default)
{
    /// <inheritdoc cref="LeaderTerm.Overdue"/>
    public ValueList<NodeId> Overdue { get; init; }
}

/// <summary>The consequence of a wait's deadline.</summary>
internal enum WaitEnd
{
    /// <summary>The run continues with the parties that it has.</summary>
    Continues,

    /// <summary>The run then needs fewer parties, but still more than it has.</summary>
    NeedsFewer,

    /// <summary>The run ends, because <c>party-deadline</c> has passed.</summary>
    Ends,
}
