namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>Whole rounds in which nobody trains: what security costs beside plain federated averaging.</summary>
internal sealed class RoundSuite : ISuite
{
    // The budget is in seconds, not in those of a reference.
    private const double OneSecond = 1;

    public string Name => "rounds";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var (many, parameters, blocks, warmUps, rounds) = isQuick ? (5, 10_000, 1, 1, 2) : (100, 1_000_000, 4, 6, 8);
        List<Cost> secure = [], plain = [];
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
        }

        var half = await new IdleFederation(many, parameters, Layout.Masked, RingBits: 16).RunAsync(warmUps: 1, rounds: 1);
        double vector = (double)parameters * sizeof(float);
        return
        [
            Compare($"round-{many}", "s", secure, plain, r => r.Seconds, 1.15),
            Compare($"round-{many}-cpu", "CPU-s", secure, plain, r => r.CpuSeconds, null),
            Row.Compare(
                "security-cpu", "CPU-s", [.. secure.Zip(plain, (s, p) => s.CpuSeconds - p.CpuSeconds)], [.. plain.Select(_ => OneSecond)], Budget.AtMost(0.4)),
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
