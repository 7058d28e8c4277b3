namespace DemoFl.Coordinator;

/// <summary>The decisions that a <see cref="CoordinatorLoop"/> leaves to its host. Only the loop calls it, one call at a time.</summary>
internal interface ILoopHost
{
    /// <summary>The reason that nodes are given for a request to stop that has none; null for the state machine's own.</summary>
    string? StopReason { get; }

    /// <summary>Explains why the named site has missed a round; null if it is merely offline or slow.</summary>
    string? ObstacleOf(string site);

    /// <summary>Takes an exposed party, so that its owner can be told later if its session is gone or dead.</summary>
    void OnExposed(NodeId party);

    /// <summary>Awaited after the run's end is stored, and before the nodes hear of it. Nodes can still join meanwhile.</summary>
    /// <param name="succeeded">Whether the run has succeeded.</param>
    /// <param name="stop">Cancelled by a request to stop.</param>
    /// <param name="whileElected">Cancelled once this process no longer coordinates the run.</param>
    Task BeforeEndAsync(bool succeeded, CancellationToken stop, CancellationToken whileElected);
}
