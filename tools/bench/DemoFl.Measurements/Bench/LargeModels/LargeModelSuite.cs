using DemoFl.Sharing;

namespace DemoFl.Measurements.Bench.LargeModels;

/// <summary>Peak memory of each process against twice the model plus 300 MB, and round times against the first case. Linux only.</summary>
internal sealed class LargeModelSuite(string name, Budget? time, params LargeModelCase[] cases) : ISuite
{
    private const int Million = 1_000_000;

    public static IEnumerable<ISuite> All =>
        [
            new LargeModelSuite("large", Budget.AtMost(11), new("10m", 10 * Million, 5, 3), new("100m", 100 * Million, 5, 3)),
            new LargeModelSuite("large-modes", null, Modes),
            new LargeModelSuite("large-550", null, new LargeModelCase("550m", 550 * Million, 3, 1) { IsBackedUp = true }),
            // The servers replicate a sum of more than 2 GiB.
            new LargeModelSuite("large-cluster", null, new LargeModelCase("cluster", 270 * Million, 3, 1, "ring=64") { Servers = 3 }),
        ];

    public string Name => name;

    private static LargeModelCase[] Modes =>
        [
            new("plain", 100 * Million, 3, 2, "layout=plain"),
            new("ring-64", 100 * Million, 3, 2, "ring=64"),
            new("rotating", 100 * Million, 3, 2, "layout=rotating"),
        ];

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        List<Row> rows = [];
        double[]? reference = null;
        foreach (var plan in cases.Select(plan => isQuick ? plan with { Parameters = LargeVectors.MinLength, Rounds = 1 } : plan))
        {
            using var run = new LargeModelRun(plan);
            await run.RunAsync();
            await Console.Error.WriteLineAsync($"{plan.Name}: the model equals the oracle bit for bit");
            var budget = reference is null ? null : time;
            rows.Add(Row.Compare($"{plan.Name}-round", "s", run.Seconds, reference ??= [.. run.Seconds], budget));
            double most = (2.0 * sizeof(float) * plan.Parameters / Million) + 300;
            foreach (var (process, peak) in run.Peaks.OrderBy(p => p.Key))
            {
                rows.Add(Row.AtMost($"{plan.Name}-{process}", "MB", most, peak));
            }
        }

        return rows;
    }
}
