using System.Diagnostics;
using DemoFl.Chaos;
using DemoFl.Chaos.Processes;
using DemoFl.Chaos.Scenarios.Servers;

namespace DemoFl.Measurements.Bench.Servers;

/// <summary>
/// Kills all servers of a cluster while a round closes, and checks that no committed round is lost. The chaos scenarios <c>servers</c> and
/// <c>five-servers</c> time the failover of a minority.
/// </summary>
internal sealed class ServersSuite : ISuite
{
    /// <summary>About a fifth above the footprint of <c>demofl.dll</c>. It is read before the first restart and after the last.</summary>
    private const double MostMegabytes = 180;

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
        double peak = cluster.Servers.Max(PeakOf);
        int restarts = isQuick ? 2 : 2 * Moments.Length;
        int whole = await KillAllAsync(cluster, restarts);
        peak = Math.Max(peak, cluster.Servers.Max(PeakOf));
        cluster.Succeeded();
        return
        [
            Row.AtMost($"{servers} servers: peak memory of one", "MB", MostMegabytes, peak),
            Row.Compare($"{servers} servers, all killed: restarts without a lost round", "", [whole], [restarts], Budget.AtLeast(1)),
        ];

        double PeakOf(string name)
        {
            using var process = Process.GetProcessById(cluster.Of(name).Id);
            return process.PeakWorkingSet64 / 1e6;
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
