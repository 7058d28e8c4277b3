using System.Diagnostics;
using DemoFl.Chaos;
using DemoFl.Chaos.Processes;
using DemoFl.Chaos.Scenarios.Servers;

namespace DemoFl.Measurements.Bench.Servers;

/// <summary>
/// Failover cost of a replicated run with local server processes and four nodes, against budgets. Each fault is injected into a healthy
/// cluster and hits as many servers as it tolerates.
/// </summary>
internal sealed class ServersSuite : ISuite
{
    /// <summary>More entries than a server retains for lagging followers.</summary>
    private const int EntriesAway = 1100;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>The phases at which all servers are killed, in turn.</summary>
    private static readonly string[] Moments = ["Intersecting", "Closing", "Releasing", "Committing"];

    public string Name => "servers";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick) => [.. await OfAsync(3, isQuick), .. await OfAsync(5, isQuick)];

    private static async Task<List<Row>> OfAsync(int servers, bool isQuick)
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new Workshop(Demofl.Program, Console.Error, Patience) { KeepsFailures = true },
            ServerFaults.Plan,
            servers,
            default
        );
        await cluster.WarmUpAsync(default);
        var rows = new List<Row>();
        string lost = servers == 3 ? "the coordinating one" : "the coordinating one and another";
        foreach (
            var (fault, times) in new[]
            {
                (InjectedFault.Killed, 10),
                (InjectedFault.Frozen, 5),
                (InjectedFault.CutOff, 5),
                (InjectedFault.Silenced, 5),
            }
        )
        {
            var outcomes = await RepeatAsync(cluster, fault, toCoordinator: true, isQuick ? 1 : times);
            string what = $"{servers} servers, {lost} {fault.Name}";
            rows.Add(Row.AtMost($"{what}: others agree, median", "s", 3, [.. outcomes.Select(b => b.Write.TotalSeconds)]));
            rows.Add(Row.AtMost($"{what}: others agree, worst", "s", 6, outcomes.Max(b => b.Write.TotalSeconds)));
            rows.Add(Row.AtMost($"{what}: next commit, median", "s", 6, [.. outcomes.Select(b => b.Commit.TotalSeconds)]));
            rows.Add(Row.AtMost($"{what}: next commit, worst", "s", 6, outcomes.Max(b => b.Commit.TotalSeconds)));
        }

        string others = servers == 3 ? "another" : "two others";
        var emptied = await RepeatAsync(cluster, InjectedFault.Emptied, toCoordinator: false, isQuick ? 1 : 5);
        rows.Add(
            Row.AtMost($"{servers} servers, disk of {others} lost: back, median", "s", 10, [.. emptied.Select(b => b.Return.TotalSeconds)])
        );
        rows.Add(Row.AtMost($"{servers} servers, disk of {others} lost: back, worst", "s", 10, emptied.Max(b => b.Return.TotalSeconds)));
        int entries = isQuick ? EntriesAway / 10 : EntriesAway;
        var away = await FaultOutcome.StrikeAsync(cluster, InjectedFault.Killed, toCoordinator: false, default, () =>
            GrowAsync(cluster, entries)
        );
        rows.Add(Row.AtMost($"{servers} servers, {others} away for {entries:N0} entries: back", "s", 10, away.Return.TotalSeconds));
        rows.Add(Row.AtMost($"{servers} servers: peak memory of one", "MB", 150, cluster.Servers.Max(PeakOf)));
        int restarts = isQuick ? 2 : 20;
        int whole = await KillAllAsync(cluster, restarts);
        rows.Add(
            Row.Compare($"{servers} servers, all killed: restarts that lost no committed round", "", [whole], [restarts], Budget.AtLeast(1))
        );
        cluster.Succeeded();
        return rows;

        double PeakOf(string name)
        {
            using var process = Process.GetProcessById(cluster.Of(name).Id);
            return process.PeakWorkingSet64 / 1e6;
        }
    }

    private static async Task<List<FaultOutcome>> RepeatAsync(ProcessCluster cluster, InjectedFault fault, bool toCoordinator, int times)
    {
        var outcomes = new List<FaultOutcome>();
        while (outcomes.Count < times)
        {
            outcomes.Add(await FaultOutcome.StrikeAsync(cluster, fault, toCoordinator, default));
        }

        return outcomes;
    }

    /// <summary>Waits until the given number of further log entries is committed.</summary>
    private static async Task GrowAsync(ProcessCluster cluster, int entries)
    {
        string coordinator = cluster.Coordinator;
        for (ulong end = cluster.AgreedBy(coordinator) + (ulong)entries; cluster.AgreedBy(coordinator) < end; )
        {
            await cluster.CommitAsync(cluster.Events.Now, default);
        }
    }

    /// <summary>Counts the restarts that preserved everything acknowledged to any process.</summary>
    private static async Task<int> KillAllAsync(ProcessCluster cluster, int restarts)
    {
        int whole = 0;
        for (int i = 0; i < restarts; i++)
        {
            string moment = Moments[i % Moments.Length];
            await cluster.Events.OnceAsync(e => e.Reached(moment), _ => KillServers(cluster), $"a round reaches {moment}", default);
            await cluster.KillAsync(cluster.Servers);
            var told = cluster.Events.All;
            int from = cluster.Events.Now;
            await cluster.StartServersAsync(default, cluster.Servers);
            await FaultOutcome.ReturnAsync(cluster, cluster.Servers, from, default);
            cluster.Audit.Look(cluster.RunFolderOf);
            cluster.Audit.Compare(told);
            whole += cluster.Audit.Wrong.Count == 0 ? 1 : 0;
        }

        return whole;
    }

    private static void KillServers(ProcessCluster cluster)
    {
        foreach (string name in cluster.Servers)
        {
            cluster.Of(name).Kill();
        }
    }
}
