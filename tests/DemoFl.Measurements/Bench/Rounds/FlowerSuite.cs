namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>
/// A secure round of a hundred parties beside what Flower's own functions take for the vectors of one: rounding, masks and sums as its SecAgg+ client and server call them. Keys, shares of keys,
/// sending and everything else that a round has is in ours alone. And a round of the size for which NVFlare publishes what its encryption costs.
/// </summary>
internal sealed class FlowerSuite : ISuite
{
    private const int Parties = 100, Parameters = 1_000_000, Few = 3;

    /// <summary>NVFlare's example cifar10-real-world: its clients, and its ModerateCNN.</summary>
    private const int NvflareParties = 8, NvflareParameters = 3_491_530;

    /// <summary>The processors' seconds for one party's vector, at the party and at the server. All parties do the same.</summary>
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

        var ours = await new IdleFederation(parties, parameters, Layout.Masked).MeasureAsync(warmUps, rounds);
        foreach (int shares in (int[])[Few, parties])
        {
            double[][] each = await PeerPython.RunAsync(SecAgg, folder, $"{parameters}", $"{shares}", $"{rounds}");
            if (each.Length > 0)
            {
                rows.Add(Row.Compare($"flower-{shares}-shares", "CPU-s", [.. ours.Select(r => r.CpuSeconds)], [.. each.Select(e => parties * e[0])], Budget.AtMost(1)));
            }
        }

        return rows;
    }

    private static async Task<Row> LikeNvflareAsync(int parameters, int warmUps, int rounds)
    {
        await using var masked = await PacedFederation.StartAsync(new IdleFederation(NvflareParties, parameters, Layout.Masked), warmUps + rounds);
        await using var plain = await PacedFederation.StartAsync(new IdleFederation(NvflareParties, parameters, Layout.Plain), warmUps + rounds);
        var taken = await InTurn.RunAsync(warmUps, rounds, masked.RoundAsync, plain.RoundAsync);
        return Row.Compare("nvflare-size", "s", [.. taken[0].Select(r => r.Seconds)], [.. taken[1].Select(r => r.Seconds)]);
    }
}
