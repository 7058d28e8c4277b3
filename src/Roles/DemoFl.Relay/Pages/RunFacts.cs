using System.Collections.Immutable;

namespace DemoFl.Relay.Pages;

/// <summary>The run, and where it stands.</summary>
/// <param name="Id">32 hex digits.</param>
/// <param name="Model">What is trained.</param>
/// <param name="Layout">Masked, Rotating or Plain.</param>
/// <param name="Phase">A <see cref="Protocol.CoordinatorPhase"/>.</param>
/// <param name="Term">The highest that was opened.</param>
/// <param name="Committed">Rounds, over all restarts.</param>
/// <param name="Wanted">Rounds in all.</param>
/// <param name="Leaders">N_l, 0 in the plain layout.</param>
/// <param name="KMin">The fewest parties of a sum.</param>
/// <param name="Waiting">Who is missing before the run can begin or go on, or null.</param>
/// <param name="Holding">No other round opens once the present one is over.</param>
/// <param name="Operable">Operators can hold and end the run and remove nodes, with the admin token.</param>
/// <param name="Outcome">How the run ended, or null.</param>
internal sealed record RunFacts(
    string Id, string Model, string Layout, string Phase, ulong Term, int Committed, int Wanted, int Leaders, int KMin, WaitFacts? Waiting, bool Holding, bool Operable,
    OutcomeFacts? Outcome)
{
    /// <summary>The job's number, which operations name; null outside a queue.</summary>
    public uint? Job { get; init; }

    /// <summary>The name of a built-in task; null for a program's own.</summary>
    public string? Task { get; init; }

    /// <summary>The progress in the task's own unit, or null.</summary>
    public Learning.TaskProgress? Progress { get; init; }

    /// <summary>One sentence on the server's view of the data, from the task's declaration.</summary>
    public string Reveals { get; init; } = "";
}

/// <summary>So many nodes, or processes that can lead, are there, and so many are needed.</summary>
internal sealed record WaitFacts(string For, int Present, int Needed, string? Reason = null);

/// <summary>How a run ended.</summary>
internal sealed record OutcomeFacts(bool Succeeded, string Reason);

/// <summary>Message bytes since this process took the run up, and its queues.</summary>
internal sealed record LoadFacts(TrafficCount Traffic, ImmutableArray<QueueFacts> Queues);

/// <summary>What waits in a queue, or in the fullest of several of a kind, and what finds room there.</summary>
internal sealed record QueueFacts(string Name, long Depth, long Capacity);
