namespace DemoFl.Relay.Jobs;

/// <summary>How a job has ended, for good.</summary>
/// <param name="Succeeded">Whether it did what it was to do.</param>
/// <param name="Reason">Why it ended, for people.</param>
/// <param name="Checkpoint">The path of its last model, or null.</param>
internal sealed record JobOutcome(bool Succeeded, string Reason, string? Checkpoint)
{
    /// <summary>An operator, or the server's own stop, ended it before it was done.</summary>
    public bool IsStopped { get; init; }

    /// <summary>How far it has come; zeros where it never began.</summary>
    public (int Committed, int Wanted) Rounds { get; init; }

    /// <summary>Whether the run was asked to stop before its end, and could resume.</summary>
    internal bool IsSuspended { get; init; }

    /// <summary>The node's reason with which <see cref="Reason"/> ends, or null.</summary>
    internal string? LastRefusal { get; init; }

    /// <summary>The job's settings, which name its task.</summary>
    internal IReadOnlyDictionary<string, string> Settings { get; init; } = System.Collections.Immutable.ImmutableDictionary<string, string>.Empty;

    /// <summary>The progress in the task's own unit, or null.</summary>
    internal V1.ProgressCount? Progress { get; init; }
}
