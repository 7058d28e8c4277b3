using DemoFl.Measurements.Bench.Streams;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>Baseline heartbeat round-trip time through Kestrel and gRPC under a round's traffic.</summary>
internal sealed class BareBeats : IDisposable
{
    private readonly Worker _server = Worker.Start(WorkerHost.Server);
    private readonly Worker _leader = Worker.Start(WorkerHost.Bare);
    private readonly Worker _parties = Worker.Start(WorkerHost.Bare);

    /// <summary>Seconds per heartbeat.</summary>
    public async Task<double[]> MeasureAsync(FederationOrder order)
    {
        var address = await _server.AskAsync<Uri>("twin");
        await _leader.TellAsync("attend", address);
        await _parties.TellAsync(
            "rush",
            new BareRole.Traffic(address, order.Nodes - 1, 1 + (order.Dimension * sizeof(float) / Payload.Piece.Length), order.Rounds)
        );
        double[] beats = await _leader.AskAsync<double[]>("leave");
        await _server.TellAsync("close");
        return beats;
    }

    public void Dispose() => Array.ForEach([_parties, _leader, _server], worker => worker.Dispose());
}
