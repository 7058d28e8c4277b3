using System.Diagnostics;
using System.Globalization;
using DemoFl.Chaos.Scenarios.Network;

namespace DemoFl.Chaos.Scenarios.Servers;

/// <summary>Repeatedly injects faults into a maximal minority of replicated servers, leaving the nodes untouched.</summary>
/// <param name="name">The scenario's command-line name.</param>
/// <param name="servers">The number of servers.</param>
/// <param name="outcomes">The faults, each with whether it hits the coordinator; null to repeat all combinations in random order.</param>
internal sealed class ServerFaults(
    string name,
    int servers,
    IReadOnlyList<(InjectedFault InjectedFault, bool ToCoordinator)>? outcomes = null
) : IScenario
{
    /// <summary>The interval between faults.</summary>
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(20);

    /// <summary>The maximum time to the next commit, on an otherwise idle machine.</summary>
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(6);

    /// <summary>Small enough for many rounds a second.</summary>
    public static FederationPlan Plan { get; } =
        new()
        {
            Nodes = 6,
            Dimension = 64,
            Rounds = 1_000_000,
            Job = new Dictionary<string, string> { ["upload-deadline"] = "5s", ["close-deadline"] = "3s" },
        };

    public string Name => name;

    public string Did =>
        $"{servers} servers hold a run; {(servers - 1) / 2} at a time, the coordinating one among them or not, are killed, frozen, cut off in two ways, or lose their disks"
        + (outcomes is null ? $", every {Every.TotalSeconds:0} s for as long as --minutes says" : "");

    public string Expected =>
        $"the others commit a round within {Bound.TotalSeconds:0} s, who was harmed comes back by itself, nothing committed is lost, no node has to be started again";

    public async Task<IReadOnlyList<ChaosResult>> RunAsync(Workshop workshop, CancellationToken cancellation)
    {
        await using var cluster = await ProcessCluster.StartAsync(workshop, Plan, servers, cancellation);
        if (outcomes is null)
        {
            await cluster.WarmUpAsync(cancellation);
        }

        var times = new List<TimeSpan>();
        long began = Stopwatch.GetTimestamp();
        foreach (var (fault, toCoordinator) in outcomes ?? Drawn(() => Stopwatch.GetElapsedTime(began) < workshop.Length))
        {
            long struck = Stopwatch.GetTimestamp();
            var outcome = await FaultOutcome.StrikeAsync(cluster, fault, toCoordinator, cancellation);
            times.Add(outcome.Commit);
            workshop.Tell(
                $"  {string.Join(" and ", outcome.Victims)}{(toCoordinator ? ", coordinating," : "")} {fault.Name}: next commit after {Seconds.Of(outcome.Commit)}, back after {Seconds.Of(outcome.Return)}"
            );
            if (outcomes is null && Every - Stopwatch.GetElapsedTime(struck) is { Ticks: > 0 } rest)
            {
                // This delay paces the faults; it is not synchronisation.
                await Task.Delay(rest, cancellation);
            }
        }

        return [await ConcludeAsync(cluster, times, cancellation)];
    }

    /// <summary>Yields every combination of fault and role equally often.</summary>
    private static IEnumerable<(InjectedFault InjectedFault, bool ToCoordinator)> Drawn(Func<bool> continues)
    {
        var all = InjectedFault.All.SelectMany(h => new[] { (h, true), (h, false) }).ToArray();
        while (true)
        {
            foreach (var outcome in all.Shuffle())
            {
                if (!continues())
                {
                    yield break;
                }

                yield return outcome;
            }
        }
    }

    private async Task<ChaosResult> ConcludeAsync(ProcessCluster cluster, List<TimeSpan> times, CancellationToken cancellation)
    {
        await cluster.WholeCommitAsync(cluster.Events.Now, cancellation);

        string fallen = cluster.Fallen;

        // Stop the servers first, so that the audit covers every reported commit and the last models are not pruned.
        await cluster.KillAsync(cluster.Servers);
        cluster.Audit.Look(cluster.RunFolderOf);
        cluster.Audit.Compare(cluster.Events.All);
        cluster.Audit.CompareModels(cluster.RunFolderOf);
        times.Sort();
        var findings = new Findings();
        findings.Tell(
            $"{times.Count} blows to {cluster.Minority} of {servers} servers, a median of {Seconds.Of(times[times.Count / 2])} to the next commit, {Seconds.Of(times[^1])} at worst"
        );
        findings.Require(cluster.Audit.Wrong.Count == 0, $"{cluster.Audit}");
        findings.Require(fallen.Length == 0, fallen.Length == 0 ? "no process ended by itself" : fallen);
        findings.Require(
            outcomes is not null || times[^1] <= Bound,
            string.Create(CultureInfo.InvariantCulture, $"{times.Count(t => t <= Bound)} of {times.Count} within {Bound.TotalSeconds:0} s")
        );
        cluster.Succeeded(findings.AllHold);
        return new ChaosResult("all", $"{cluster.Minority} of {servers}", "all", findings.ToString(), findings.AllHold, times[^1]);
    }
}
