namespace DemoFl.Measurements.Bench.Latency;

/// <summary>A training round of five distant parties, in round trips and beside an earlier release.</summary>
internal sealed class LatencySuite : ISuite
{
    private const int Parties = 5;
    private const string Data = "generated:train=60,test=30";
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(200);

    public string Name => "latency";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var federation = new DelayedFederation(
            Delay,
            [$"data={Data}", $"parties={Parties}", $"rounds={(isQuick ? 4 : 11)}"],
            [.. Enumerable.Repeat<string[]>(["--data", Data], Parties)]
        );

        // Both mostly wait, so they run side by side.
        double[][] runs = await Task.WhenAll(new[] { Demofl.Program, Demofl.Baseline }.OfType<string>().Select(federation.RunAsync));
        return
        [
            Row.AtMost("latency-round-trips", "trips", 4.5, [.. runs[0].Select(seconds => seconds / (2 * Delay.TotalSeconds))]),
            .. runs.Skip(1)
                .SelectMany(before =>
                    new[]
                    {
                        Row.Compare("latency-round", "s", runs[0], before, Budget.AtMost(1)),
                        Row.Compare("latency-round-mean", "s", [runs[0].Average()], [before.Average()]),
                    }
                ),
        ];
    }
}
