namespace DemoFl.Measurements.Bench.Scale;

/// <summary>Heartbeat latency and server memory during masked rounds of lightweight nodes.</summary>
internal sealed class LightRounds : IDisposable
{
    /// <summary>Concurrent transfers when measuring memory.</summary>
    private const int AFew = 16;

    /// <summary>Heartbeats must not wait behind vectors, as they do on bare gRPC.</summary>
    private const double MostOfBareBeats = 0.5;

    private const double MostMegabytesCrowded = 1536;
    private const double MostMegabytesLarge = 400;
    private const int LargeModelParties = 10;

    private readonly Worker _server = Worker.Start(WorkerHost.Server);
    private readonly Worker _leader = Worker.Start(WorkerHost.Leader);
    private readonly Worker _rivals = Worker.Start(WorkerHost.Parties);

    /// <summary>Runs at low priority, because real parties have their own processors.</summary>
    private readonly Worker _parties = Worker.Start(WorkerHost.Parties, givesWay: true);

    /// <summary>The server's memory.</summary>
    public static async Task<IReadOnlyList<Row>> MeasureMemoryAsync(ScaleEffort effort)
    {
        using var rounds = new LightRounds();
        var crowded = new FederationOrder(effort.Crowded + 1, 1, effort.Dimension);

        // The default vector memory would hold everything, so nothing would spill to disk.
        var large = new FederationOrder(LargeModelParties + 1, 1, effort.LargeDimension, VectorMemory: 64 << 20);

        // Measured first, while the server process is fresh.
        var (_, _, crowdedPeak) = await rounds.RunAsync(crowded, rounds._parties, AFew);
        var (_, idle, largePeak) = await rounds.RunAsync(large, rounds._parties, AFew);
        return
        [
            Row.AtMost("memory-1000x1M", "MiB", MostMegabytesCrowded, crowdedPeak / (double)(1 << 20)),
            Row.AtMost("memory-100MB-model", "MB", MostMegabytesLarge, (largePeak - idle) / 1e6),
        ];
    }

    /// <summary>A leader's heartbeat latency while all parties transfer vectors.</summary>
    public static async Task<IReadOnlyList<Row>> MeasureBeatsAsync(ScaleEffort effort)
    {
        using var rounds = new LightRounds();
        var uploading = new FederationOrder(effort.Uploading.Parties + 1, 1, effort.Dimension, effort.Uploading.Rounds, BeatMs: 50);
        using var bare = new BareBeats();
        double[][] slowest = await InTurn.RunAsync(
            warmUps: 0,
            effort.Uploading.Times,
            () => BeatAsync(rounds._rivals),
            BareBeatAsync,
            () => BeatAsync(rounds._parties)
        );
        return
        [
            Row.Compare("heartbeat-p99", "ms", slowest[0], slowest[1], Budget.AtMost(MostOfBareBeats)),
            Row.Compare("heartbeat-p99-nice", "ms", slowest[2], slowest[1], Budget.AtMost(MostOfBareBeats)),
        ];

        async Task<double> BeatAsync(Worker parties) =>
            Slowest((await rounds.RunAsync(uploading, parties, effort.Uploading.Parties)).Beats);
        async Task<double> BareBeatAsync() => Slowest(await bare.MeasureAsync(uploading));
        static double Slowest(double[] beats) => 1000 * Quantile.Of(beats, 0.99);
    }

    public void Dispose() => Array.ForEach([_rivals, _parties, _leader, _server], worker => worker.Dispose());

    private async Task<(double[] Beats, long Idle, long Peak)> RunAsync(FederationOrder order, Worker parties, int atATime)
    {
        var address = await _server.AskAsync<Uri>("open", order);
        long idle = await _server.AskAsync<long>("watch");
        await parties.TellAsync("join", new PartiesRole.Crowd(address, order.Nodes - 1, order.Dimension, atATime));
        await _leader.TellAsync("lead", new LeaderRole.Post(address, order.Dimension));
        await Task.WhenAll(_server.TellAsync("end"), parties.TellAsync("end"));
        var taken = (await _server.AskAsync<double[]>("beats"), idle, await _server.AskAsync<long>("peak"));
        await _leader.TellAsync("leave");
        await _server.TellAsync("close");
        return taken;
    }
}
