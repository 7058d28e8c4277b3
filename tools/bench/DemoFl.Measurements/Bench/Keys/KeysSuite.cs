using DemoFl.Measurements.Figures.KeySetup;

namespace DemoFl.Measurements.Bench.Keys;

/// <summary>Key agreement for 1,000 nodes.</summary>
internal sealed class KeysSuite : ISuite
{
    private const int Leaders = 3;

    public string Name => "keys";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        int nodes = isQuick ? 10 : 1_000;
        using var run = new KeySetupRun(nodes, Leaders);
        var (warmUps, turns) = isQuick ? (0, 1) : (2, 21);
        var costs = (await InTurn.RunAsync(warmUps, turns, () => Task.FromResult(run.Measure())))[0];
        return
        [
            Row.Figure("keys-cpu", "ms/node", [.. costs.Select(cost => cost.TotalMs / nodes)]),
            Row.Figure("keys-bytes", "KB/node", [.. costs.Select(cost => cost.NodeBytes / 1000.0)]),
        ];
    }
}
