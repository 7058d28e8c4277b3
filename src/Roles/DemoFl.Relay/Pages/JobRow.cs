namespace DemoFl.Relay.Pages;

/// <summary>A row of the console's job list.</summary>
/// <param name="Number">The job's sequence number.</param>
/// <param name="Name">The name given by the operator.</param>
/// <param name="Model">The model; null if the settings name none.</param>
/// <param name="State">runs, waits, done, failed or stopped.</param>
/// <param name="Committed">Committed rounds; null if unknown.</param>
/// <param name="Wanted">Planned rounds; null if unknown.</param>
/// <param name="Submitted">Submission time in Unix milliseconds.</param>
/// <param name="Ended">End time in Unix milliseconds, or null.</param>
/// <param name="Reason">How it ended, or null.</param>
internal sealed record JobRow(
    uint Number,
    string Name,
    string? Model,
    string State,
    int? Committed,
    int? Wanted,
    long Submitted,
    long? Ended,
    string? Reason
)
{
    /// <summary>The progress in the task's own unit, or null.</summary>
    public Learning.TaskProgress? Progress { get; init; }

    /// <summary>The task, if the settings name it.</summary>
    public string? Task { get; init; }

    /// <summary>Whether it is a query, whose number of rounds means nothing to a user.</summary>
    public bool Query { get; init; }
}
