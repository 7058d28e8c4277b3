using DemoFl.Measurements.Bench.Streams;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>
/// The bytes of a secure round over bare Kestrel and HttpClient, and nothing else: everybody, on a connection of its own, takes a model and then sends a vector, and
/// the leaders another one.
/// </summary>
internal static class BareRound
{
    /// <summary>Does it so many times, and some more before, which do not count; with <paramref name="arithmetic"/>, that is done at its places between the bytes.</summary>
    public static async Task<IReadOnlyList<Cost>> RunAsync(int nodes, int parameters, int warmUps, int rounds, RoundArithmetic? arithmetic = null)
    {
        int pieces = (int)Math.Ceiling((double)parameters * sizeof(float) / Payload.Piece.Length);
        using var server = Worker.Start(WorkerHost.Server);
        var address = await server.AskAsync<Uri>("twin");
        BareFlow[] flows = [.. Enumerable.Range(0, nodes).Select(_ => new BareFlow(address))];
        var costs = await InTurn.RunAsync(warmUps, rounds, () => Cost.OfAsync(server, async () =>
        {
            var transfers = Task.WhenAll(flows.Select(async (node, party) =>
            {
                await node.DownloadAsync(pieces);
                arithmetic?.Answer(party);
                await node.UploadAsync(pieces);
            }));
            await Task.WhenAll(transfers, arithmetic?.SumAsync() ?? Task.CompletedTask);
            arithmetic?.Close();
            await Task.WhenAll(flows.Take(IdleFederation.Leaders).Select(node => node.UploadAsync(pieces)));
            arithmetic?.Commit();
        }));
        Array.ForEach(flows, node => node.Dispose());
        return costs[0];
    }
}
