using DemoFl.Measurements.Bench.Trees;

namespace DemoFl.Measurements.Bench.Latency;

/// <summary>100 trees among four parties at 20 ms each way, beside an earlier release.</summary>
internal sealed class TreeLatencySuite : ISuite
{
    private const int Parties = 4;
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(20);

    public string Name => "latency-trees";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        // Both mostly wait, so they run side by side.
        var programs = new[] { Demofl.Program, Demofl.Baseline }.OfType<string>();
        double[][] runs = await Task.WhenAll(programs.Select(program => GrowAsync(program, trees: isQuick ? 3 : 100)));
        int levels = runs.Min(run => run.Length);
        return
        [
            Row.Compare("latency-level-trips", "s", runs[0], [.. runs[0].Select(_ => 2 * Delay.TotalSeconds)]),
            .. runs.Skip(1)
                .SelectMany(before =>
                    new[]
                    {
                        Row.Compare("latency-level", "s", runs[0][^levels..], before[^levels..]),
                        Row.Compare("latency-trees", "s", [runs[0].Sum()], [before.Sum()], Budget.AtMost(1)),
                    }
                ),
        ];
    }

    private static async Task<double[]> GrowAsync(string program, int trees)
    {
        string folder = Directory.CreateTempSubdirectory("demofl-trees-").FullName;
        try
        {
            var (rows, schema) = (new SyntheticRows(10), Path.Combine(folder, "schema.json"));
            await File.WriteAllTextAsync(schema, rows.Task.Schema.ToJson());
            for (int party = 0; party < Parties; party++)
            {
                rows.Write(Path.Combine(folder, $"{party}.csv"), 2_000);
            }

            var federation = new DelayedFederation(
                Delay,
                ["model=trees", $"schema={schema}", $"parties={Parties}", $"rounds={trees}", "max-depth=3", "held-out=0"],
                [.. TreeProcesses.TablesOf(folder, Parties).Select(table => new[] { "--data", table, "--allow", "trees" })]
            );
            return await federation.RunAsync(program);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
