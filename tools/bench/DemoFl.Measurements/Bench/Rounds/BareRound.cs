using DemoFl.Measurements.Bench.Streams;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>
/// Transfer baseline of a secure round over bare Kestrel and HttpClient: each party downloads a model and uploads a vector on its own
/// connection.
/// </summary>
internal sealed class BareRound(Worker server, BareFlow[] nodes, int pieces) : IDisposable
{
    public static async Task<BareRound> StartAsync(int nodes, int parameters)
    {
        var server = Worker.Start(WorkerHost.Server);
        var address = await server.AskAsync<Uri>("twin");
        int pieces = (int)Math.Ceiling((double)parameters * sizeof(float) / Payload.Piece.Length);
        return new BareRound(server, [.. Enumerable.Range(0, nodes).Select(_ => new BareFlow(address))], pieces);
    }

    /// <summary>Runs one round, with <paramref name="arithmetic"/> between the transfers if given.</summary>
    public Task<Cost> RoundAsync(RoundArithmetic? arithmetic = null) => Cost.OfAsync(server, async () =>
        {
            var transfers = Task.WhenAll(
                nodes.Select(
                    async (node, party) =>
                    {
                        await node.DownloadAsync(pieces);
                        arithmetic?.Answer(party);
                        await node.UploadAsync(pieces);
                    }
                )
            );
            await Task.WhenAll(transfers, arithmetic?.SumAsync() ?? Task.CompletedTask);
            arithmetic?.Close();
            arithmetic?.Commit();
        });

    public void Dispose()
    {
        Array.ForEach(nodes, node => node.Dispose());
        server.Dispose();
    }
}
