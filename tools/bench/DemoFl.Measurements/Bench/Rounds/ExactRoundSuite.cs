using DemoFl.Relay;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>The default, exact averaging beside plain federated averaging: a round's time without training, and a party's upload.</summary>
internal sealed class ExactRoundSuite : ISuite
{
    public string Name => "exact-rounds";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        using var federations = Worker.Start(WorkerHost.Rounds, hasBuffersOfMany: true);
        return await federations.AskAsync<Row[]>("exact", isQuick);
    }

    /// <summary>Runs in the worker's process.</summary>
    public static async Task<object> MeasureHereAsync(bool isQuick)
    {
        // Counters are sent for each tensor, so they weigh most in a small adapter with many tensors.
        var adapter = new IdleFederation(Nodes: 3, Parameters: 4096, Layout.Masked) { Tensors = 16 };
        List<Row> rows = [.. await CompareAsync("adapter", adapter, warmUps: 0, pairs: 1)];
        if (!isQuick)
        {
            var few = new IdleFederation(Nodes: 10, Parameters: 1_000_000, Layout.Masked);
            rows.AddRange(await CompareAsync("10", few, warmUps: 40, pairs: 31));
            rows.AddRange(await CompareAsync("100", few with { Nodes = 100 }, warmUps: 4, pairs: 13));
        }

        return rows;
    }

    private static async Task<List<Row>> CompareAsync(string name, IdleFederation federation, int warmUps, int pairs)
    {
        var exact = federation with { IsExact = true };
        await using var secure = await PacedFederation.StartAsync(exact, warmUps + pairs);
        await using var plain = await PacedFederation.StartAsync(exact with { Layout = Layout.Plain }, warmUps + pairs);
        var taken = await InTurn.RunAsync(warmUps, pairs, secure.RoundAsync, plain.RoundAsync);

        // The last round's traffic is reported when its run continues.
        await secure.DisposeAsync();
        await plain.DisposeAsync();
        List<Row> rows = [Row.Compare($"exact-upload-{name}", "kB", [UploadOf(secure.Traffic)], [UploadOf(plain.Traffic)])];
        if (pairs > 1)
        {
            double[][] seconds = [.. taken.Select(kind => kind.Select(round => round.Seconds).ToArray())];
            rows.Add(Row.Compare($"exact-round-{name}", "s", seconds[0], seconds[1]));
        }

        return rows;

        double UploadOf(TrafficCount traffic) => traffic.Up / 1e3 / federation.Nodes;
    }
}
