namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>Whole rounds in which nobody trains: what security costs beside plain federated averaging, and the protocol beside its bytes.</summary>
internal sealed class RoundSuite : ISuite
{
    private const int Few = 10;

    // The budget is in seconds, not in those of a reference.
    private const double OneSecond = 1;

    public string Name => "rounds";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var (many, parameters, blocks, warmUps, rounds) = isQuick ? (5, 10_000, 1, 1, 2) : (100, 1_000_000, 4, 6, 8);
        List<Cost> secure = [], plain = [], few = [], fewPlain = [], exchanges = [], least = [];
        using var arithmetic = new RoundArithmetic(Few);
        RoundClock? ofSecure = null, ofPlain = null;

        // For half a minute the runtime compiles beside the rounds, and would do so at the expense of those that come first.
        for (int block = 0; block < blocks / 2; block++)
        {
            await RunManyAsync();
        }

        // In blocks that take turns, so that a machine that slows down slows all.
        for (int block = 0; block < blocks; block++)
        {
            await RunManyAsync();
            secure.AddRange(ofSecure!.Rounds);
            plain.AddRange(ofPlain!.Rounds);
            few.AddRange((await new IdleFederation(Few, parameters, Layout.Masked).RunAsync(10 * warmUps, 3 * rounds)).Rounds);
            fewPlain.AddRange((await new IdleFederation(Few, parameters, Layout.Plain).RunAsync(10 * warmUps, 3 * rounds)).Rounds);
            exchanges.AddRange(await BareRound.RunAsync(Few, parameters, 10 * warmUps, 3 * rounds));
            least.AddRange(await BareRound.RunAsync(Few, parameters, 10 * warmUps, 3 * rounds, arithmetic));
        }

        var half = await new IdleFederation(many, parameters, Layout.Masked, RingBits: 16).RunAsync(warmUps: 1, rounds: 1);
        double vector = (double)parameters * sizeof(float);
        var floor = Compare($"round-{Few}-least", "s", least, exchanges, r => r.Seconds, null);
        return
        [
            Compare($"round-{many}", "s", secure, plain, r => r.Seconds, 1.15),
            Compare($"round-{many}-cpu", "CPU-s", secure, plain, r => r.CpuSeconds, null),
            Row.Compare(
                "security-cpu", "CPU-s", [.. secure.Zip(plain, (s, p) => s.CpuSeconds - p.CpuSeconds)], [.. plain.Select(_ => OneSecond)], Budget.AtMost(0.4)),
            Compare($"round-{Few}", "s", few, exchanges, r => r.Seconds, 1.5).BoundBy(floor.Name, floor.Ratio),
            floor,
            Compare($"round-{Few}-plain", "s", fewPlain, exchanges, r => r.Seconds, null),
            Bytes("party-upload", ofSecure!.Traffic.PartiesUp, ofPlain!.Traffic.PartiesUp, 1.01),
            Bytes("party-upload-16-bits", half.Traffic.PartiesUp, ofPlain.Traffic.PartiesUp, 0.51),
            Bytes("server-traffic", ofSecure.Traffic.Up + ofSecure.Traffic.Down, vector * ((2 * many) + IdleFederation.Leaders), 1.01),
        ];

        async Task RunManyAsync()
        {
            ofSecure = await new IdleFederation(many, parameters, Layout.Masked).RunAsync(warmUps, rounds);
            ofPlain = await new IdleFederation(many, parameters, Layout.Plain).RunAsync(warmUps, rounds);
        }

        Row Compare(string name, string unit, List<Cost> ours, List<Cost> reference, Func<Cost, double> cost, double? most) => Row.Compare(
            name, unit, [.. ours.Select(cost)], [.. reference.Select(cost)], most is { } ratio ? Budget.AtMost(ratio) : null);

        Row Bytes(string name, double ours, double reference, double most) =>
            Row.Compare(name, "MB", [ours / 1e6], [reference / 1e6], Budget.AtMost(most));
    }
}
