namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>Rounds of ten parties without training, against bare transfers with and without the unavoidable computation.</summary>
internal sealed class SmallRoundSuite : ISuite
{
    private const int Parties = 10;

    public string Name => "small-rounds";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        // The first rounds warm up the JIT.
        var (parameters, warmUps, rounds) = isQuick ? (10_000, 0, 2) : (1_000_000, 60, 61);
        var federation = new IdleFederation(Parties, parameters, Layout.Masked);
        using var arithmetic = new RoundArithmetic(Parties);
        using var bare = await BareRound.StartAsync(Parties, parameters);
        await using var ours = await PacedFederation.StartAsync(federation, warmUps + rounds);
        await using var open = await PacedFederation.StartAsync(federation with { Layout = Layout.Plain }, warmUps + rounds);
        var taken = await InTurn.RunAsync(
            warmUps,
            rounds,
            ours.RoundAsync,
            open.RoundAsync,
            () => bare.RoundAsync(),
            () => bare.RoundAsync(arithmetic)
        );
        double[][] seconds = [.. taken.Select(kind => kind.Select(round => round.Seconds).ToArray())];
        double[] masked = seconds[0];
        double[] plain = seconds[1];
        double[] bytes = seconds[2];
        double[] least = seconds[3];
        return
        [
            Row.Compare($"round-{Parties}", "s", masked, bytes),
            Row.Compare($"round-{Parties}-least", "s", masked, least, Budget.AtMost(1.5)),
            Row.Compare($"round-{Parties}-plain", "s", plain, bytes),
        ];
    }
}
