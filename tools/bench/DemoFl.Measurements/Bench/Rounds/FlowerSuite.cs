namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>
/// A complete secure round of 100 parties against only the quantisation, masking and summing of Flower's SecAgg+ client and server. Keys,
/// key shares and networking count on our side only. Also a round at the size of NVFlare's published encryption cost.
/// </summary>
internal sealed class FlowerSuite : ISuite
{
    private const int Parties = 100,
        Parameters = 1_000_000,
        Few = 3;

    /// <summary>NVFlare's example cifar10-real-world: its clients, and its ModerateCNN.</summary>
    private const int NvflareParties = 8,
        NvflareParameters = 3_491_530;

    /// <summary>Prints client and server CPU seconds for one party's vector; all parties cost the same.</summary>
    private const string SecAgg = """
        import os, sys, time, types
        import numpy
        folder, parameters, shares, times = sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])
        # Only these functions are wanted, and not all that the package loads with them.
        for name in ('flwr', 'flwr.common'):
            sys.modules[name] = package = types.ModuleType(name)
            package.__path__ = [os.path.join(folder, *name.split('.'))]
        sys.modules['flwr.common.typing'] = kinds = types.ModuleType('flwr.common.typing')
        kinds.NDArrayInt = kinds.NDArrayFloat = numpy.ndarray
        from flwr.common.secure_aggregation.ndarrays_arithmetic import parameters_addition, parameters_mod, parameters_multiply, parameters_subtraction
        from flwr.common.secure_aggregation.quantization import quantize
        from flwr.common.secure_aggregation.secaggplus_utils import pseudo_rand_gen
        update, total = [numpy.random.randn(parameters) / 100], [numpy.zeros(parameters, dtype=numpy.int64)]
        for _ in range(times):
            begin = time.process_time()
            vector = quantize(parameters_multiply(update, 0.5), 8.0, 1 << 22)
            for neighbour in range(shares):
                vector = parameters_addition(vector, pseudo_rand_gen(os.urandom(32), 1 << 32, [(parameters,)]))
            total = parameters_addition(total, parameters_mod(vector, 1 << 32))
            total = parameters_subtraction(total, pseudo_rand_gen(os.urandom(32), 1 << 32, [(parameters,)]))
            print(time.process_time() - begin)
        """;

    public string Name => "flower";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var (parties, parameters, warmUps, rounds) = isQuick ? (5, 10_000, 1, 1) : (Parties, Parameters, 6, 8);
        List<Row> rows = [await LikeNvflareAsync(isQuick ? parameters : NvflareParameters, 2 * warmUps, 2 * rounds)];
        string? folder = Environment.GetEnvironmentVariable("DEMOFL_FLOWER");
        if (!Directory.Exists(folder))
        {
            await Console.Error.WriteLineAsync("  Flower is left out: DEMOFL_FLOWER names no folder with Flower's package flwr");
            return rows;
        }

        var ours = await new IdleFederation(parties, parameters, Layout.Masked) { IsExact = true }.MeasureAsync(warmUps, rounds);
        foreach (int shares in (int[])[Few, parties])
        {
            double[][] each = await PeerPython.RunAsync(SecAgg, folder, $"{parameters}", $"{shares}", $"{rounds}");
            if (each.Length > 0)
            {
                double[] ourSeconds = [.. ours.Select(round => round.CpuSeconds)];
                double[] theirSeconds = [.. each.Select(ofOneParty => parties * ofOneParty[0])];
                rows.Add(Row.Compare($"flower-{shares}-shares", "CPU-s", ourSeconds, theirSeconds, Budget.AtMost(1)));
            }
        }

        return rows;
    }

    private static async Task<Row> LikeNvflareAsync(int parameters, int warmUps, int rounds)
    {
        var federation = new IdleFederation(NvflareParties, parameters, Layout.Masked) { IsExact = true };
        await using var masked = await PacedFederation.StartAsync(federation, warmUps + rounds);
        await using var plain = await PacedFederation.StartAsync(federation with { Layout = Layout.Plain }, warmUps + rounds);
        var taken = await InTurn.RunAsync(warmUps, rounds, masked.RoundAsync, plain.RoundAsync);
        double[] maskedSeconds = [.. taken[0].Select(round => round.Seconds)];
        double[] plainSeconds = [.. taken[1].Select(round => round.Seconds)];
        return Row.Compare("nvflare-size", "s", maskedSeconds, plainSeconds);
    }
}
