using DemoFl.Measurements.Bench.Streams;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>
/// The bytes of a secure round over bare Kestrel and HttpClient, and nothing else: everybody, on a connection of its own, takes a model and then sends a vector, and
/// the leaders another one.
/// </summary>
internal sealed class BareRound(Worker server, Uri address, BareFlow[] nodes, int pieces) : IDisposable
{
    public Worker Server => server;

    public Uri Address => address;

    public static async Task<BareRound> StartAsync(int nodes, int parameters)
    {
        var server = Worker.Start(WorkerHost.Server);
        var address = await server.AskAsync<Uri>("twin");
        int pieces = (int)Math.Ceiling((double)parameters * sizeof(float) / Payload.Piece.Length);
        return new BareRound(server, address, [.. Enumerable.Range(0, nodes).Select(_ => new BareFlow(address))], pieces);
    }

    /// <summary>Does it once; with <paramref name="arithmetic"/>, that is done at its places between the bytes.</summary>
    public Task<Cost> RoundAsync(RoundArithmetic? arithmetic = null) => Cost.OfAsync(server, async () =>
    {
        var transfers = Task.WhenAll(nodes.Select(async (node, party) =>
        {
            await node.DownloadAsync(pieces);
            arithmetic?.Answer(party);
            await node.UploadAsync(pieces);
        }));
        await Task.WhenAll(transfers, arithmetic?.SumAsync() ?? Task.CompletedTask);
        arithmetic?.Close();
        await SendSumsAsync();
        arithmetic?.Commit();
    });

    /// <summary>The leaders' part alone.</summary>
    public Task SendSumsAsync() => Task.WhenAll(nodes.Take(IdleFederation.Leaders).Select(node => node.UploadAsync(pieces)));

    public void Dispose()
    {
        Array.ForEach(nodes, node => node.Dispose());
        server.Dispose();
    }
}
