using DemoFl.Measurements.Bench.Scale;
using DemoFl.Measurements.Bench.Streams;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Measurements.Bench.Relaying;

/// <summary>Long transfers from node to node by way of the server, as vectors travel in the layout <c>rotating</c>; the references are Kestrel copying bodies, and a loop copying sockets.</summary>
internal sealed class RelaySuite : ISuite
{
    private const int Pairs = 8;
    private const double BytesPerGigabyte = 1e9;
    private const double MostStalledMegabytes = 64;

    public string Name => "relay";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var (pieces, warmUps, runs) = isQuick ? (20, 0, 1) : (500, 10, 15);
        using var server = Worker.Start(WorkerHost.Server);
        using var bare = Worker.Start(WorkerHost.Server);
        using var tcp = Worker.Start(WorkerHost.Server);

        // One node more than will come: nothing else happens meanwhile.
        var address = await server.AskAsync<Uri>("open", new FederationOrder((2 * Pairs) + 1, 1));
        var copy = await bare.AskAsync<Uri>("twin");
        BareFlow[] copies = [.. Enumerable.Range(0, Pairs).Select(_ => new BareFlow(copy))];
        var loop = await tcp.AskAsync<Uri>("tcp");
        var sockets = await Task.WhenAll(Enumerable.Range(0, Pairs).Select(_ => TcpCopy.ConnectAsync(loop)));
        List<LightNode> nodes = [];
        for (int i = 0; i < 2 * Pairs; i++) nodes.Add(await LightNode.JoinAsync(address, $"node-{i}"));
        var pairs = nodes.Chunk(2).Select(pair => new Pair(pair[0], pair[1])).ToArray();
        double gigabytes = (double)Pairs * pieces * Payload.Piece.Length / BytesPerGigabyte;
        double[][] costs = await InTurn.RunAsync(
            warmUps, runs, () => CostAsync(server, pairs.Select(pair => pair.SendAsync(pieces))), () => CostAsync(bare, copies.Select(flow => flow.ExchangeAsync(pieces))),
            () => CostAsync(tcp, sockets.Select(socket => TcpCopy.ExchangeAsync(socket, pieces))));
        double stalled = await StalledMegabytesAsync(server, pairs, pieces);
        Array.ForEach(copies, flow => flow.Dispose());
        Array.ForEach(sockets, socket => socket.Dispose());
        nodes.ForEach(node => node.Dispose());
        return
        [
            Row.Compare("relay-forwarding", "CPU-s/GB", costs[0], costs[1], Budget.AtMost(1.3)),
            Row.Compare("relay-tcp", "CPU-s/GB", costs[0], costs[2]),
            Row.AtMost("relay-stalled-memory", "MB", MostStalledMegabytes, stalled),
        ];

        // What a server's process spends on a gigabyte.
        async Task<double> CostAsync(Worker worker, IEnumerable<Task> transfers)
        {
            double before = await worker.CpuSecondsAsync();
            await Task.WhenAll(transfers);
            return (await worker.CpuSecondsAsync() - before) / gigabytes;
        }
    }

    /// <summary>What the server holds more when a receiver takes nothing any more and its sender sends on, beside the others.</summary>
    private static async Task<double> StalledMegabytesAsync(Worker server, Pair[] pairs, int pieces)
    {
        long idle = await server.AskAsync<long>("watch");
        using var giveUp = new CancellationTokenSource();
        using var link = pairs[0].Receiver.Relay.Link(pairs[0].Receiver.Call.WithCancellationToken(giveUp.Token));
        await link.ResponseHeadersAsync;
        var sending = pairs[0].SendOnlyAsync(pieces, giveUp.Token);
        await Task.WhenAll(pairs.Skip(1).Select(pair => pair.SendAsync(pieces)));
        long peak = await server.AskAsync<long>("peak");
        await giveUp.CancelAsync();
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (peak - idle) / 1e6;
    }

    private sealed record Pair(LightNode Sender, LightNode Receiver)
    {
        /// <summary>Sends pieces and waits until all have come.</summary>
        public async Task SendAsync(int pieces)
        {
            using var link = Receiver.Relay.Link(Receiver.Call);
            await link.ResponseHeadersAsync;
            var sending = SendOnlyAsync(pieces, CancellationToken.None);
            for (int i = 0; i < pieces; i++)
            {
                if (!await link.ResponseStream.MoveNext(CancellationToken.None)) throw new InvalidDataException("The relay ended a transfer.");
                if (link.ResponseStream.Current.Content.Length != Payload.Piece.Length) throw new InvalidDataException("A piece came damaged.");
            }

            await sending;
            await link.RequestStream.CompleteAsync();
        }

        public async Task SendOnlyAsync(int pieces, CancellationToken cancellation)
        {
            using var call = Sender.Relay.Send(Sender.Call.WithCancellationToken(cancellation));
            var envelope = new Envelope { Peer = Field.Of(Receiver.Id), Content = UnsafeByteOperations.UnsafeWrap(Payload.Piece) };
            for (int i = 0; i < pieces; i++) await call.RequestStream.WriteAsync(envelope, cancellation);
            await call.RequestStream.CompleteAsync();
            await call.ResponseAsync;
        }
    }
}
