using DemoFl.Protocol;

namespace DemoFl.Learning.Direct;

/// <summary>The coordinator's side of a run without the protocol: it holds the task's state. One call at a time.</summary>
internal interface IDirectRun
{
    /// <summary>The broadcast of the newest committed state.</summary>
    Blob Content { get; }

    /// <summary>Passes a round's sum to the task, and keeps the next state.</summary>
    /// <returns>
    /// A <see cref="CoordinatorInput.CommitDone"/>, a <see cref="CoordinatorInput.Rescaled"/> or a
    /// <see cref="CoordinatorInput.CommitFailed"/>, as the coordinator's state machine would get it.
    /// </returns>
    Task<CoordinatorInput> CommitAsync(RoundOrder order, CarriedRound round);

    /// <summary>Takes an event that the state machine would report.</summary>
    void On(CoordinatorEvent happened);
}
