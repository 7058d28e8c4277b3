namespace DemoFl.Node;

/// <summary>The node has only previewed the job. It joins again, after loading the dataset if a trainer is given.</summary>
internal sealed class UnreadTableException(TableTrainer? trainer, JobTerms job) : Exception("The dataset must be loaded first.")
{
    public TableTrainer? Trainer => trainer;

    public JobTerms Job => job;

    public RunId Run { get; init; }

    /// <summary>Slow work on the dataset that precedes the next attempt; null for none.</summary>
    public Action<CancellationToken>? Work { get; init; }
}
