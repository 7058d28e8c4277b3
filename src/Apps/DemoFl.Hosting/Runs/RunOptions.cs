using DemoFl.JobCode;
using DemoFl.Relay;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting.Runs;

/// <summary>How `run` runs a job.</summary>
internal sealed record RunOptions(
    string Folder, bool Resume, bool AllowPlain, int MinLeaders, int MinKMin, int? HttpPort, LogLevel Log)
{
    /// <summary>Checkpoints that the server keeps besides the newest; null for every one.</summary>
    public int? OlderCheckpoints { get; init; } = ServerSettings.DefaultOlderCheckpoints;

    /// <summary>The parties with their own data; empty if the run splits the job's.</summary>
    public IReadOnlyList<LocalParty> Parties { get; init; } = [];

    /// <summary>Whether the user has supplied the start file, so that no trainer may write it, even in the run's folder.</summary>
    public bool KeepsStart { get; init; }

    /// <summary>The interpreter and the sandbox for the job's own code.</summary>
    public CodeSettings Code { get; init; } = new();

    /// <summary>The number of nodes without data.</summary>
    public int Spares { get; init; }

    /// <summary>Runs a command line in this process, for a <see cref="SmallRun"/>; null if every role needs a process of its own.</summary>
    public Func<string[], Task<int>>? InProcess { get; init; }

    /// <summary>The options of a run without the protocol; null for one with it.</summary>
    public Simulations.SimulationOptions? Simulation { get; init; }

    /// <summary>What is done to a leader, for a demonstration; null for nothing.</summary>
    public LeaderKill? Kill { get; init; }
}
