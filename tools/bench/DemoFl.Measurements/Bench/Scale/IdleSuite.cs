using System.Diagnostics;
using DemoFl.Measurements.Bench.Streams;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>Server cost of idle nodes against open streams on bare Kestrel, with and without keep-alives. Linux only.</summary>
internal sealed class IdleSuite : ISuite
{
    private const double MostMemory = 1.5,
        MostCpu = 1.25;

    /// <summary>With fewer nodes, the CPU time is too short to compare.</summary>
    private const int Many = 10_000;

    public string Name => "idle";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        List<Row> rows = [];
        foreach (int nodes in isQuick ? new[] { 20, 50 } : [1000, Many])
        {
            var idle = TimeSpan.FromSeconds(isQuick ? 0.1 : 20);
            var ours = await OursAsync(nodes, idle);
            var bare = await BareAsync(nodes, TimeSpan.Zero, "bare", BareStream.OpenAsync);
            var quiet = await BareAsync(nodes, idle, "twin", QuietStream.OpenAsync);
            rows.AddRange([
                Row.Compare($"idle-{nodes}-join", "s", [ours.Seconds], [bare.Seconds]),
                Row.Compare($"idle-{nodes}-memory", "KB/node", [ours.Kilobytes], [bare.Kilobytes], Budget.AtMost(MostMemory)),
                Row.Compare($"idle-{nodes}-cpu", "cores", [ours.Cores], [quiet.Cores], nodes == Many ? Budget.AtMost(MostCpu) : null),
            ]);
        }

        return rows;
    }

    /// <summary>
    /// Idle nodes with one leader that gets heartbeats. The election waits for the last node, so no work remains afterwards.
    /// </summary>
    private static async Task<Idleness> OursAsync(int nodes, TimeSpan idle)
    {
        using var server = Worker.Start(WorkerHost.Server);
        using var leader = Worker.Start(WorkerHost.Leader);
        var address = await server.AskAsync<Uri>("open", new FederationOrder(nodes, Leaders: 1));
        await leader.TellAsync("lead", new LeaderRole.Post(address, 1));
        return await EachAsync(server, nodes - 1, idle, async i => await LightNode.JoinAsync(address, $"party-{i}"));
    }

    private static async Task<Idleness> BareAsync(int connections, TimeSpan idle, string kind, Func<Uri, Task<IDisposable>> open)
    {
        using var server = Worker.Start(WorkerHost.Server);
        var address = await server.AskAsync<Uri>(kind);
        return await EachAsync(server, connections - 1, idle, _ => open(address));
    }

    /// <summary>Measures after the first tenth of the connections, which warms up the JIT and shared pools.</summary>
    private static async Task<Idleness> EachAsync(Worker server, int count, TimeSpan idle, Func<int, Task<IDisposable>> open)
    {
        List<IDisposable> opened = new(count);
        await Rush.OpenAsync(0, count / 10, open, opened);
        long few = await server.AskAsync<long>("settle"),
            began = Stopwatch.GetTimestamp();
        await Rush.OpenAsync(count / 10, count, open, opened);
        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        long all = await server.AskAsync<long>("settle");

        // Lets tiered compilation finish.
        await Task.Delay(idle);
        double before = await server.AskAsync<double>("cpu");
        await Task.Delay(idle);
        double cores = (await server.AskAsync<double>("cpu") - before) / idle.TotalSeconds;
        opened.ForEach(o => o.Dispose());
        return new Idleness(seconds, (all - few) / 1000.0 / (count - (count / 10)), cores);
    }

    /// <param name="Seconds">Time to open the last nine tenths.</param>
    /// <param name="Kilobytes">Server memory per connection.</param>
    /// <param name="Cores">Server CPU load when idle, in cores.</param>
    private sealed record Idleness(double Seconds, double Kilobytes, double Cores);
}
