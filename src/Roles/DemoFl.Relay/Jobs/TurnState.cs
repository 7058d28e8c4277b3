using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>The running job, as the schedule sees it.</summary>
/// <param name="HasAdvanced">Whether a round has opened in this turn, or an operator has paused the job.</param>
/// <param name="Stalled">The time for which it has lacked parties.</param>
/// <param name="IsBlocked">Whether they are not expected soon.</param>
/// <param name="Deadline">The time at which it fails without them, or null.</param>
internal sealed record TurnState(bool HasAdvanced, TimeSpan Stalled, bool IsBlocked, DateTimeOffset? Deadline)
{
    /// <summary>The account of its wait; null while it makes progress. Not null if it has a <see cref="Deadline"/>.</summary>
    public WaitAccount? Wait { get; init; }

    /// <summary>The time for which it must have stalled in this turn before it fails.</summary>
    public TimeSpan LastChance { get; init; }

    /// <summary>Whether a site is reading its dataset for it, or has just finished.</summary>
    public bool IsBeingRead { get; init; }

    /// <summary>Whether it backs off between aborts that count towards its limit.</summary>
    public bool CountsAborts { get; init; }

    /// <summary>The reason why it cannot go on, if a site that it needs has refused for good; otherwise null.</summary>
    public string? Refusal { get; init; }

    /// <summary>Whether an operator has paused it.</summary>
    public bool IsPaused { get; init; }

    /// <summary>The time for which a driven job has had no call; null if it has one, or is of another kind.</summary>
    public TimeSpan? Idle { get; init; }

    /// <summary>Whether that time exceeds its idle-deadline.</summary>
    public bool HasExpired { get; init; }

    /// <inheritdoc cref="TurnNodes.KeptJobs"/>
    public uint KeptJobs { get; init; }
}

/// <summary>The nodes that the server knows to be online.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Version">Changes when a node comes online, withdraws a refusal, or joins a run after ten minutes in none.</param>
internal readonly record struct SiteCensus(int Count, long Version)
{
    /// <inheritdoc cref="Presence.NodePresence.Staying"/>
    public string[] Staying { get; init; } = [];

    /// <summary>Whether their number has not changed lately. Nodes that start together then all find the oldest job.</summary>
    public bool HasSettled { get; init; }
}

/// <summary>The schedule's decision about the running job.</summary>
internal abstract record TurnDecision
{
    /// <summary>It keeps its turn.</summary>
    public sealed record Continue : TurnDecision;

    /// <summary>Its gather-deadline has passed, perhaps while it was in the queue, so its parties get a moment to join.</summary>
    public sealed record LastChance : TurnDecision;

    /// <summary>Its gather-deadline and its last chance have passed.</summary>
    public sealed record Fail : TurnDecision;

    /// <summary>Its idle-deadline has passed, so it is stopped.</summary>
    public sealed record Expire : TurnDecision;

    /// <summary>It runs until its next commit. A later decision can still take this back.</summary>
    public sealed record YieldAtCommit(JobEntry Next) : TurnDecision;

    /// <summary>It stops as soon as no round is open.</summary>
    public sealed record Suspend(JobEntry Next) : TurnDecision;
}
