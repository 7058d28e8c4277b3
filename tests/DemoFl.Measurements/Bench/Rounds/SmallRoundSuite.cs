namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>Rounds of ten parties in which nobody trains, beside their bare bytes, and beside those with the arithmetic that no secure round can do without.</summary>
internal sealed class SmallRoundSuite : ISuite
{
    private const int Parties = 10;

    public string Name => "small-rounds";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        // In blocks that take turns, so that a machine that slows down slows all. During the first ones the runtime compiles.
        var (parameters, firstBlocks, blocks, warmUps, rounds) = isQuick ? (10_000, 0, 1, 1, 2) : (1_000_000, 2, 3, 12, 20);
        using var arithmetic = new RoundArithmetic(Parties);
        var taken = await InTurn.RunAsync(
            firstBlocks, blocks, () => OursAsync(Layout.Masked), () => OursAsync(Layout.Plain),
            () => BareRound.RunAsync(Parties, parameters, warmUps, rounds), () => BareRound.RunAsync(Parties, parameters, warmUps, rounds, arithmetic));
        double[][] seconds = [.. taken.Select(kind => kind.SelectMany(block => block).Select(round => round.Seconds).ToArray())];
        var (masked, plain, bytes, least) = (seconds[0], seconds[1], seconds[2], seconds[3]);
        var floor = Row.Compare($"round-{Parties}-least", "s", least, bytes);
        return [Row.Compare($"round-{Parties}", "s", masked, bytes, Budget.AtMost(1.5)).BoundBy(floor.Name, floor.Ratio), floor, Row.Compare($"round-{Parties}-plain", "s", plain, bytes)];

        async Task<IReadOnlyList<Cost>> OursAsync(Layout layout) => (await new IdleFederation(Parties, parameters, layout).RunAsync(warmUps, rounds)).Rounds;
    }
}
