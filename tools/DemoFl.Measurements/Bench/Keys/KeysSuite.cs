using DemoFl.Measurements.Figures.KeySetup;

namespace DemoFl.Measurements.Bench.Keys;

/// <summary>Key agreement for 1,000 nodes: hybrid with ML-KEM against ECDH alone.</summary>
internal sealed class KeysSuite : ISuite
{
    private const int Leaders = 3;
    private const double MostOfLeast = 1.15;

    public string Name => "keys";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        int nodes = isQuick ? 10 : 1_000;
        using var run = new KeySetupRun(nodes, Leaders);
        var kem = new BareKem();
        var (warmUps, turns) = isQuick ? (0, 1) : (2, 21);
        Task<KeySetupCost> HybridAsync() => Task.FromResult(run.Measure(hybrid: true));
        Task<KeySetupCost> ClassicalAsync() => Task.FromResult(run.Measure(hybrid: false));
        Task<KeySetupCost> BareAsync() => Task.FromResult(run.Measure(hybrid: false, kem.Exchange));
        var costs = await InTurn.RunAsync(warmUps, turns, HybridAsync, ClassicalAsync, BareAsync);
        var hybrid = costs[0];
        var classical = costs[1];
        var bare = costs[2];
        return
        [
            Compare("keys-cpu", "ms/node", classical, c => c.TotalMs / nodes),
            Compare("keys-cpu-least", "ms/node", bare, c => c.TotalMs / nodes, Budget.AtMost(MostOfLeast)),
            Compare("keys-bytes", "KB/node", classical, c => c.NodeBytes / 1000.0),
        ];

        Row Compare(string name, string unit, KeySetupCost[] reference, Func<KeySetupCost, double> of, Budget? budget = null) =>
            Row.Compare(name, unit, [.. hybrid.Select(of)], [.. reference.Select(of)], budget);
    }
}
