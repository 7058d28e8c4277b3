using System.Diagnostics;

namespace DemoFl.Chaos.Scenarios.Servers;

/// <summary>The recovery times after a fault was injected into a minority of servers.</summary>
/// <param name="Victims">The affected servers.</param>
/// <param name="Write">Time from the fault to another server's first replicated write: a term, a round or its commit.</param>
/// <param name="Commit">Time from the fault until the other servers committed a round.</param>
/// <param name="Return">Time from the end of the fault until all victims had committed a later round and counted towards quorums.</param>
internal sealed record FaultOutcome(IReadOnlyList<string> Victims, TimeSpan Write, TimeSpan Commit, TimeSpan Return)
{
    /// <summary>Events that a coordinator emits only after replication to a majority.</summary>
    private static readonly HashSet<string> Writes = ["electionStarted", "roundStarted", "round"];

    /// <summary>Injects a fault, waits for the others to make progress, ends the fault, and waits for full recovery.</summary>
    /// <param name="cluster">A healthy cluster.</param>
    /// <param name="fault">The fault to inject.</param>
    /// <param name="toCoordinator">Whether the victims, a maximal minority, include the coordinator.</param>
    /// <param name="cancellation">Aborts the experiment.</param>
    /// <param name="meanwhile">Awaited before the fault ends.</param>
    /// <exception cref="ChaosException">A wait timed out, or a partitioned server committed something.</exception>
    public static async Task<FaultOutcome> StrikeAsync(
        ProcessCluster cluster,
        InjectedFault fault,
        bool toCoordinator,
        CancellationToken cancellation,
        Func<Task>? meanwhile = null
    )
    {
        string coordinator = cluster.Coordinator;
        string[] victims = [.. cluster.Servers.OrderBy(s => s == coordinator != toCoordinator).Take(cluster.Minority)];
        int from = cluster.Events.Now;
        long at = Stopwatch.GetTimestamp();
        var end = await fault.BeginAsync(cluster, victims, cancellation);
        var write = await OthersAsync(e => Writes.Contains(e.Kind), "agree on something");
        var commit = await OthersAsync(e => e.IsCommit, "commit a round");
        await (meanwhile?.Invoke() ?? Task.CompletedTask);
        bool IsLateCommit(ChaosEvent happened) => victims.Contains(happened.Source) && Commits(happened, commit.Round!.Value);
        if (toCoordinator && cluster.Events.From(from).FirstOrDefault(IsLateCommit) is { } late)
        {
            throw new ChaosException(
                $"{late.Source}, {fault.Name}, committed round {late.Round} after the others had committed round {commit.Round}."
            );
        }

        int healed = cluster.Events.Now;
        long ended = Stopwatch.GetTimestamp();
        await end();
        await ReturnAsync(cluster, victims, healed, cancellation);
        var back = Stopwatch.GetElapsedTime(ended);
        cluster.Audit.Look(cluster.RunFolderOf);
        return new FaultOutcome(victims, Stopwatch.GetElapsedTime(at, write.At), Stopwatch.GetElapsedTime(at, commit.At), back);

        Task<ChaosEvent> OthersAsync(Func<ChaosEvent, bool> predicate, string what) =>
            cluster.Events.WaitAsync(
                from,
                e => cluster.Servers.Contains(e.Source) && !victims.Contains(e.Source) && predicate(e),
                $"{string.Join(" and ", victims)} {fault.Name}: the others {what}",
                cancellation
            );
    }

    /// <summary>Waits until these servers have committed a round opened after an event, and count towards quorums.</summary>
    public static async Task ReturnAsync(ProcessCluster cluster, IReadOnlyList<string> servers, int from, CancellationToken cancellation)
    {
        ulong open = cluster.Events.All.Where(e => e.IsOpening).Max(e => e.Round) ?? 0;
        foreach (string name in servers)
        {
            int life = cluster.Of(name).Life;
            int next = from;
            do
            {
                var agreed = await cluster.Events.WaitAsync(
                    next,
                    e => e.Source == name && e.Life == life && Commits(e, open + 1),
                    $"{name} commits round {open + 1} or a later one, and counts",
                    cancellation
                );
                next = agreed.Index + 1;
            } while (!cluster.Counts(name));
        }
    }

    private static bool Commits(ChaosEvent happened, ulong round) => happened.Kind == "roundAgreed" && happened.Round >= round;
}
