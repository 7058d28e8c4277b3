namespace DemoFl.Node.Trainers;

/// <summary>The process behind an <see cref="ExternalTrainer"/>, if the node itself starts it.</summary>
internal interface ITrainerProcess
{
    /// <summary>A folder in memory for the windows of a <see cref="SharedExchange"/>; null if the process can see the node's.</summary>
    string? WindowFolder { get; }

    /// <summary>Tries whether the code's data service answers; null if its dataset is no service.</summary>
    Func<CancellationToken, Task<bool>>? ServiceProbe { get; }

    /// <summary>Marks the process as at work until the result is disposed of; null if it never ends for being idle.</summary>
    IDisposable? Use() => null;

    /// <summary>Waits until the process serves, and starts it again if it has ended.</summary>
    /// <exception cref="TrainerException">It does not start.</exception>
    /// <exception cref="Learning.NoAnswerException">The owner no longer allows it.</exception>
    Task RequireRunningAsync(CancellationToken cancellation);

    /// <summary>Gives the process the local tensors of a model other than the job's start, as an evaluation needs them.</summary>
    /// <inheritdoc cref="RequireRunningAsync" path="/exception"/>
    Task UseModelAsync(string sha256, CancellationToken cancellation);

    /// <summary>Stores a text of the code's, which may quote the data, and returns a clause that tells the owner where it is.</summary>
    string Withhold(string text);

    /// <summary>Shows the owner the output of a failed call.</summary>
    /// <exception cref="Learning.NoAnswerException">The owner has ended the process, or its data service is down.</exception>
    Task ReportFailureAsync();
}
