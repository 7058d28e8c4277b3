namespace DemoFl.Measurements.Bench.Latency;

/// <summary>A secure round of 100 parties in four processes, with hardly any training, in turns with an earlier release.</summary>
internal sealed class BaselineRoundSuite : ISuite
{
    private const int Processes = 4;
    private const int WarmUps = 2;
    private const string Data = "generated:classes=2,size=28,train=2,test=2";

    public string Name => "baseline-round";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        if (Demofl.Baseline is not { } baseline)
        {
            await Console.Error.WriteLineAsync($"{Name} is skipped: set DEMOFL_BASELINE to an earlier release's program.");
            return [];
        }

        // 1,270 hidden units make a million parameters.
        var (parties, units, pairs) = isQuick ? (8, 16, 1) : (100, 1270, 3);
        var federation = new ProcessFederation(
            [$"data={Data}", $"model=mlp:{units}", $"parties={parties}", "rounds=8", "missed-beats=20"],
            [.. Enumerable.Repeat<string[]>(["--data", Data, "--count", $"{parties / Processes}", "--no-log"], Processes)]
        );
        var taken = await InTurn.RunAsync(0, pairs, () => MedianAsync(Demofl.Program), () => MedianAsync(baseline));
        return [Row.Compare("baseline-round-100", "s", taken[0], taken[1], Budget.AtMost(1))];

        async Task<double> MedianAsync(string program) => Quantile.Median((await federation.RunAsync(program)).Skip(WarmUps));
    }
}
