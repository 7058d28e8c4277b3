using System.Diagnostics;
using DemoFl.Chaos.Scenarios.Network;
using DemoFl.Chaos.Strikes;

namespace DemoFl.Chaos.Scenarios.Institutions;

/// <summary>One fault among institutions under way: to whom it is done, and what has been found. Not thread-safe.</summary>
internal sealed class AllianceRun(ProcessAlliance alliance, CancellationToken cancellation)
{
    /// <summary>
    /// From a fault, or from when a majority is there again, until a round is committed: two election timeouts of up to 3 s, an election, keys and a round, on a
    /// machine with much else to do.
    /// </summary>
    private static readonly TimeSpan RecoveryBound = TimeSpan.FromSeconds(15);

    private readonly ulong _before = alliance.Audit.LastRound;

    public ProcessAlliance Alliance => alliance;

    public CancellationToken Cancellation => cancellation;

    public Findings Findings { get; } = new();

    /// <summary>Who coordinated before.</summary>
    public string Coordinator { get; } = alliance.Coordinator;

    /// <summary>What they were doing, as the result says it.</summary>
    public string Phase { get; set; } = Strikes.Phase.Training.Word();

    public TimeSpan? Recovery { get; private set; }

    /// <summary>All but these.</summary>
    public string[] Except(params IEnumerable<string> names) => [.. alliance.Nodes.Except(names)];

    /// <summary>Waits until a round is committed, within the bound from a moment on, and until all are in one and agree on it.</summary>
    /// <param name="from">The index of the first event after the fault.</param>
    /// <param name="moment">When it was over.</param>
    /// <param name="missing">So many have to be started before there is a majority.</param>
    public async Task RecoverAsync(int from, long moment, int missing = 0)
    {
        var commit = await alliance.CommitAsync(from, cancellation);
        var last = alliance.Events.From(from).Where(e => e.Kind == "listening").Take(missing).LastOrDefault();
        Timed(commit, moment, last?.At ?? moment);
        await WholeAsync(from);
    }

    /// <summary>Takes a commit as the recovery from a moment on, and requires that it came in time once a majority was there.</summary>
    public void Timed(ChaosEvent commit, long moment, long majority)
    {
        Recovery = commit.Since(moment);
        string start = majority == moment ? "" : $", {Seconds.Of(commit.Since(majority))} after a majority was there";
        Findings.Require(commit.Since(majority) <= RecoveryBound, $"round {commit.Round} committed after {Seconds.Of(commit.Since(moment))}{start}");
    }

    /// <summary>Waits until all are in a round, by the processes that run now, and agree on it.</summary>
    public async Task WholeAsync(int from)
    {
        ulong joined = 0;
        foreach (string name in alliance.Nodes)
        {
            joined = Math.Max(joined, await SaysAsync(from, name, "roundJoined", joined));
        }

        var whole = await alliance.WholeCommitAsync(from, cancellation, joined);
        foreach (string name in alliance.Nodes)
        {
            await SaysAsync(from, name, "roundAgreed", whole.Round!.Value);
        }

        Findings.Tell($"round {whole.Round} has all {alliance.Nodes.Count} again");
    }

    /// <summary>These commit nothing from an index on that was not under way before.</summary>
    public void RequireNoCommit(int from, ulong round, params IReadOnlyCollection<string> few)
    {
        ulong[] committed =
        [
            .. alliance.Events.From(from).Where(e => few.Contains(e.Source) && (e.IsCommit || e.Kind == "roundAgreed") && e.Round >= round).Select(e => e.Round!.Value),
        ];
        Findings.Require(committed.Length == 0, committed.Length == 0 ? $"the {few.Count} committed nothing" : $"the {few.Count} committed round {committed[0]}");
    }

    /// <summary>What the fault came to, all journals and checkpoints included.</summary>
    public ChaosResult Result(string fault, string role)
    {
        alliance.Audit.Look(alliance.RunFolderOf);
        int lost = alliance.Audit.GapsSince(_before);
        Findings.Tell($"{lost} rounds came to nothing");
        Findings.Require(alliance.Audit.IsRight, $"{alliance.Audit}");
        if (alliance.Fallen is { Length: > 0 } fallen)
        {
            Findings.Require(false, fallen);
        }

        return new ChaosResult(fault, role, Phase, Findings.ToString(), Findings.AllHold, Recovery);
    }

    public static long Now => Stopwatch.GetTimestamp();

    private async Task<ulong> SaysAsync(int from, string name, string kind, ulong round)
    {
        int life = alliance.Of(name).Life;
        var said = await alliance.Events.WaitAsync(
            from, e => e.Source == name && e.Life == life && e.Kind == kind && e.Round >= round, $"{name} says {kind} of round {round} or a later one", cancellation);
        return said.Round!.Value;
    }
}
