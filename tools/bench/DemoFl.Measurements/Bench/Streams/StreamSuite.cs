namespace DemoFl.Measurements.Bench.Streams;

/// <summary>The gRPC stack beside bare Kestrel and HttpClient: the same bytes between the same two processes.</summary>
internal sealed class StreamSuite : ISuite
{
    public string Name => "grpc";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        // Many short pairs, of 64 MiB or 1,500 calls: a neighbour's burst of work spoils few of them.
        var (warmUps, pairs, pieces, calls) = isQuick ? (0, 1, 64, 200) : (30, 81, 1024, 1500);
        using var server = Worker.Start(WorkerHost.Server);
        var address = await server.AskAsync<Uri>("twin");
        using var ours = new GrpcFlow(address);
        using var frames = new FrameFlow(address);
        using var bare = new BareFlow(address);
        double megabytes = pieces * Payload.Piece.Length / 1e6;
        return
        [
            // Without protobuf, which the reference does not have either: the stack by itself.
            .. await CompareAsync("frames-upload", megabytes, () => frames.UploadAsync(pieces), () => bare.UploadAsync(pieces)),
            .. await CompareAsync("frames-download", megabytes, () => frames.DownloadAsync(pieces), () => bare.DownloadAsync(pieces)),
            .. await CompareAsync("grpc-upload", megabytes, () => ours.UploadAsync(pieces), () => bare.UploadAsync(pieces)),
            .. await CompareAsync("grpc-download", megabytes, () => ours.DownloadAsync(pieces), () => bare.DownloadAsync(pieces)),
            // Both directions count.
            .. await CompareAsync("grpc-duplex", 2 * megabytes, () => ours.ExchangeAsync(pieces), () => bare.ExchangeAsync(pieces)),
            .. await CompareAsync("grpc-unary", calls, () => ours.PingAsync(calls), () => bare.PingAsync(calls), "calls", "1000 calls"),
        ];

        // A row for the rate, and one for the CPU seconds of a thousand units of work.
        async Task<Row[]> CompareAsync(
            string name,
            double amount,
            Func<Task> ours,
            Func<Task> reference,
            string unit = "MB",
            string thousand = "GB"
        )
        {
            var costs = await InTurn.RunAsync(warmUps, pairs, () => Cost.OfAsync(server, ours), () => Cost.OfAsync(server, reference));
            return
            [
                Row.Compare(name, $"{unit}/s", Of(0, cost => amount / cost.Seconds), Of(1, cost => amount / cost.Seconds)),
                Row.Compare(
                    $"{name}-cpu",
                    $"CPU-s/{thousand}",
                    Of(0, cost => 1000 * cost.CpuSeconds / amount),
                    Of(1, cost => 1000 * cost.CpuSeconds / amount)
                ),
            ];

            double[] Of(int way, Func<Cost, double> figure) => [.. costs[way].Select(figure)];
        }
    }
}
