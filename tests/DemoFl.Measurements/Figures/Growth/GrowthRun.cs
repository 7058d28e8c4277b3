using DemoFl.Measurements.Bench;
using DemoFl.Measurements.Bench.Scale;

namespace DemoFl.Measurements.Figures.Growth;

/// <summary>A federation whose server, leaders and other parties have a process each. Nobody trains.</summary>
internal static class GrowthRun
{
    private const int Leaders = 3;

    /// <summary>Nodes of one program share their connections: a machine's processes may not have as many as there are nodes.</summary>
    private const int Hosted = 10;

    /// <summary>A leader that parties complain of has so long to answer: with thousands of them on its two processors, it is not lost for being late.</summary>
    private const int BeatMs = 20_000;

    /// <summary>Far longer than any size takes that this machine can serve.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(8);

    /// <summary>Runs some rounds; null where they do not come to their end, or too few were of all parties.</summary>
    /// <param name="parties">n.</param>
    /// <param name="parameters">d.</param>
    /// <param name="layout">How updates reach the sum.</param>
    /// <param name="rounds">So many, the second half of which counts.</param>
    public static async Task<GrowthPoint?> MeasureAsync(int parties, int parameters, Layout layout, int rounds)
    {
        using Worker server = Worker.Start(WorkerHost.Server), leaders = Worker.Start(WorkerHost.Nodes), others = Worker.Start(WorkerHost.Nodes);
        var address = await server.AskAsync<Uri>("open", new FederationOrder(parties, Leaders, parameters, rounds, BeatMs: BeatMs) { Layout = layout });
        await leaders.TellAsync("gather", Leaders);
        await others.TellAsync("gather", parties - Leaders);
        long served = await server.AskAsync<long>("watch"), led = await leaders.AskAsync<long>("watch");
        await leaders.TellAsync("join", new NodesRole.Crowd(address, Leaders, CanLead: true, PerConnection: 1) { TakesPart = true });
        await others.TellAsync("join", new NodesRole.Crowd(address, parties - Leaders, CanLead: false, Hosted) { TakesPart = true });
        var end = server.TellAsync("end");
        if (await Task.WhenAny(end, Task.Delay(Patience)) != end) return null;
        await end;
        var taken = await server.AskAsync<ServerRole.Rounds>("rounds");
        if (taken.Seconds.Length < rounds / 2) return null;
        long mostServed = await server.AskAsync<long>("peak"), mostLed = await leaders.AskAsync<long>("peak");
        var traffic = taken.Last;
        return new GrowthPoint(
            parties, parameters, layout, Rounded(Quantile.Median(taken.Seconds[^(rounds / 2)..])), Rounded((mostServed - served) / 1e6), Rounded((mostLed - led) / 1e6 / Leaders),
            Rounded((traffic.Up + traffic.Down) / 1e6), Rounded((traffic.SumsUp + traffic.RelayDown) / 1e6 / Leaders), Rounded((traffic.VectorsUp + traffic.ModelsDown) / 1e6 / parties));
    }

    private static double Rounded(double value) => double.Parse($"{value:G4}", System.Globalization.CultureInfo.CurrentCulture);
}
