using DemoFl.Measurements.Bench;
using DemoFl.Measurements.Bench.Scale;
using DemoFl.Wire;

namespace DemoFl.Measurements.Figures.Growth;

/// <summary>A federation whose server, leaders and other parties have a process each. Nobody trains.</summary>
internal static class GrowthRun
{
    private const int Leaders = 3;

    /// <summary>Nodes per shared connection, to stay within the machine's connection limit.</summary>
    private const int Hosted = 10;

    /// <summary>Heartbeat timeout, long enough for a leader that shares two cores with thousands of parties.</summary>
    private const int BeatMs = 20_000;

    /// <summary>Far longer than any size takes that this machine can serve.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(8);

    /// <summary>Runs rounds; null if they do not finish or too few include all parties.</summary>
    /// <param name="parties">n.</param>
    /// <param name="parameters">d.</param>
    /// <param name="layout">The aggregation mode.</param>
    /// <param name="rounds">Number of rounds; the second half is measured.</param>
    public static async Task<GrowthPoint?> MeasureAsync(int parties, int parameters, Layout layout, int rounds)
    {
        using Worker server = Worker.Start(WorkerHost.Server),
            leaders = Worker.Start(WorkerHost.Nodes),
            others = Worker.Start(WorkerHost.Nodes);
        var address = await server.AskAsync<Uri>(
            "open",
            new FederationOrder(parties, Leaders, parameters, rounds, BeatMs: BeatMs) { Layout = layout }
        );
        await leaders.TellAsync("gather", Leaders);
        await others.TellAsync("gather", parties - Leaders);
        long served = await server.AskAsync<long>("watch"),
            led = await leaders.AskAsync<long>("watch");
        await leaders.TellAsync("join", new NodesRole.Crowd(address, Leaders, CanLead: true, PerConnection: 1) { TakesPart = true });
        await others.TellAsync("join", new NodesRole.Crowd(address, parties - Leaders, CanLead: false, Hosted) { TakesPart = true });
        var end = server.TellAsync("end");
        if (!await ChangeSignal.EndsWithinAsync(end, Patience))
            return null;
        await end;
        var taken = await server.AskAsync<ServerRole.Rounds>("rounds");
        if (taken.Seconds.Length < rounds / 2)
            return null;
        long mostServed = await server.AskAsync<long>("peak"),
            mostLed = await leaders.AskAsync<long>("peak");
        var traffic = taken.Last;
        double seconds = Rounded(Quantile.Median(taken.Seconds[^(rounds / 2)..]));
        double serverMemory = Megabytes(mostServed - served);
        double leaderMemory = Megabytes(mostLed - led, nodes: Leaders);
        double serverTraffic = Megabytes(traffic.Up + traffic.Down);
        double leaderTraffic = Megabytes(traffic.SumsUp + traffic.RelayDown, nodes: Leaders);
        double partyTraffic = Megabytes(traffic.VectorsUp + traffic.ModelsDown, nodes: parties);
        return new GrowthPoint(
            parties,
            parameters,
            layout,
            seconds,
            serverMemory,
            leaderMemory,
            serverTraffic,
            leaderTraffic,
            partyTraffic
        );
    }

    /// <summary>Megabytes per node, of bytes that so many nodes share.</summary>
    private static double Megabytes(double bytes, int nodes = 1) => Rounded(bytes / 1e6 / nodes);

    private static double Rounded(double value) => double.Parse($"{value:G4}", System.Globalization.CultureInfo.CurrentCulture);
}
