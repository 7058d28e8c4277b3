using System.Globalization;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Storage;

namespace DemoFl.Hosting.Simulations;

/// <summary>Refuses what a simulation cannot honour, and keeps a simulation and a run from resuming each other.</summary>
internal static class SimulationCheck
{
    /// <summary>The file that marks a simulation's folder. It holds the rate of dropout.</summary>
    private const string Marker = "simulation";

    /// <summary>The keys that only the protocol reads, after the cause.</summary>
    private static readonly (string Cause, string[] Keys)[] ProtocolKeys =
    [
        ("has no deadlines", [.. KeysOf(DeadlineKeys.Group), QueueKeys.GatherDeadline.Key]),
        ("elects no leaders and exchanges no keys", [.. KeysOf(LeaderKeys.Group), AggregationKeys.HybridKeys.Key]),
        ("never waits for a party", [PartyLossKey.Setting.Key, "party-deadline", SettleKey.Key]),
    ];

    /// <summary>Checks the keys that the user has written.</summary>
    /// <param name="keys">The keys.</param>
    /// <param name="splitsData">Whether the job's data is split. The parties' names then follow from <c>processes</c>.</param>
    /// <exception cref="CliException">Some would have no effect.</exception>
    public static void RequireHonoured(IEnumerable<string> keys, bool splitsData)
    {
        var unused = splitsData ? ProtocolKeys : [.. ProtocolKeys, ("starts no node processes", [CommonKeys.Processes.Key])];
        string[] problems =
        [
            .. from kind in unused
            from key in kind.Keys.Intersect(keys)
            select $"{key} is set, but a simulation {kind.Cause}. Leave it out, or run the job with the protocol.",
        ];
        if (problems.Length > 0)
        {
            throw new CliException(string.Join(Environment.NewLine, problems));
        }
    }

    /// <summary>The problems of a simulation, or of a run in a simulation's folder.</summary>
    public static IEnumerable<string> Problems(JobValues job, RunOptions options)
    {
        if (options.Resume && RunPlace.HoldsRun(options.Folder) && ChangeOfKind(options) is { } change)
        {
            yield return change;
        }

        if (options.Simulation is not { Dropout: var dropout })
        {
            yield break;
        }

        if (job.Task.NeedOfProtocol(job) is { } need)
        {
            yield return $"{need}, which a simulation leaves out. Run the job with the protocol.";
        }

        if (options.Spares > 0)
        {
            yield return "--spares is set, but a simulation elects no leaders. Leave it out.";
        }

        if (options.HttpPort is not null)
        {
            yield return "--http-port is set, but a simulation has no server. Leave it out.";
        }

        if (dropout is not (>= 0 and < 1))
        {
            yield return $"--dropout is {TextOf(dropout)}. Give a probability from 0 to below 1.";
        }
        else if (dropout > 0 && !job.Task.GoesOnWithoutSome(job))
        {
            yield return "--dropout is set, but each round of this job needs all of its parties. Leave it out, or select more than k-min.";
        }
    }

    /// <summary>Marks the folder of a simulation that has begun.</summary>
    public static void Mark(string folder, SimulationOptions options) =>
        DurableFile.WriteShared(Path.Combine(folder, Marker), file => file.Write(System.Text.Encoding.UTF8.GetBytes(LineOf(options))));

    private static string? ChangeOfKind(RunOptions options)
    {
        string path = Path.Combine(options.Folder, Marker);
        string? stored = File.Exists(path) ? File.ReadAllText(path) : null;
        return (stored, options.Simulation) switch
        {
            (null, null) => null,
            (null, _) => $"The run in {options.Folder} used the protocol. Resume it with the protocol, or name another folder.",
            (_, null) => $"The run in {options.Folder} is a simulation. Resume it as one, or name another folder.",
            (_, { } now) when LineOf(now) != stored =>
                $"--dropout is {TextOf(now.Dropout)}, and the run in {options.Folder} has {stored.Trim()}. Set it back, or start anew.",
            _ => null,
        };
    }

    private static string LineOf(SimulationOptions options) => $"dropout {TextOf(options.Dropout)}\n";

    private static string TextOf(double dropout) => dropout.ToString(CultureInfo.InvariantCulture);

    private static IEnumerable<string> KeysOf(KeyGroup group) => group.Settings.Select(setting => setting.Key);
}
