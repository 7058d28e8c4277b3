using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>
/// Robust aggregation rules in numpy, each the fastest variant tried. As in scikit-learn, distances come from norms and dot products, which
/// is fast but less accurate.
/// </summary>
internal static class NumpyRules
{
    /// <summary>Prints seconds per repetition for each aggregation rule, with default BLAS threads, and saves the last result.</summary>
    private const string Script = """
        import sys, time
        import numpy as np
        folder, count, false, times, least = sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4]), float(sys.argv[5])
        x = np.fromfile(folder + '/updates', np.int64).reshape(count, -1).astype(float)
        squares = lambda: np.einsum('ij,ij->i', x, x)
        def mean(chosen):
            shares = np.zeros(count)
            shares[chosen] = 1 / len(chosen)
            return shares @ x
        def middle(ends):
            return np.partition(x, (ends, count - 1 - ends), 0)[ends:count - ends].mean(0)
        def krum(chosen):
            own = squares()
            apart = np.sort(own[:, None] + own - 2 * (x @ x.T), 1)
            return mean(np.argsort(apart[:, 1:count - false - 1].sum(1))[:chosen])
        def nearest(chosen):
            factors = 1 / np.sqrt(squares())
            return mean(np.argsort(-factors * (x @ (factors @ x)))[:chosen])
        def pulled(shares):
            point, own = np.zeros(x.shape[1]), squares()
            for step in range(50):
                left, pulls = shares(np.sqrt(np.maximum(own - 2 * (x @ point) + point @ point, 1)))
                point = left * point + pulls @ x
            return point
        def clipped(distances):
            pulls = np.minimum(1, np.sort(distances)[(count - 1) // 2] / distances) / count
            return 1 - pulls.sum(), pulls
        for name, rule in {
            'mean': lambda: mean(range(count)), 'median': lambda: middle((count - 1) // 2), 'trimmed-mean': lambda: middle(false), 'krum': lambda: krum(1), 'multi-krum': lambda: krum(count - false),
            'nearest': lambda: nearest(count // 2 + 1), 'geometric-median': lambda: pulled(lambda distances: (0, 1 / distances / (1 / distances).sum())), 'centred-clipping': lambda: pulled(clipped),
        }.items():
            taken = []
            for turn in range(times):
                begin, calls = time.perf_counter(), 0
                while calls == 0 or time.perf_counter() - begin < least:
                    result, calls = rule(), calls + 1
                taken.append((time.perf_counter() - begin) / calls)
            result.tofile(folder + '/' + name)
            print(*taken)
        """;

    /// <summary>In the order in which they are run.</summary>
    public static readonly string[] Names =
    [
        "mean",
        "median",
        "trimmed-mean",
        "krum",
        "multi-krum",
        "nearest",
        "geometric-median",
        "centred-clipping",
    ];

    /// <summary>Runs all aggregation rules, looping each sample for <paramref name="least"/>; empty without numpy.</summary>
    public static async Task<(double[] Seconds, double[] Result)[]> RunAsync(
        ImmutableArray<long>[] updates,
        int byzantine,
        int times,
        TimeSpan least
    )
    {
        var folder = Directory.CreateTempSubdirectory("demofl-rules-");
        try
        {
            await using (var file = File.Create(Path.Combine(folder.FullName, "updates")))
            {
                Array.ForEach(updates, u => file.Write(MemoryMarshal.AsBytes(u.AsSpan())));
            }

            double[][] taken = await PeerPython.RunAsync(
                Script,
                folder.FullName,
                $"{updates.Length}",
                $"{byzantine}",
                $"{times}",
                $"{least.TotalSeconds}"
            );
            return
            [
                .. taken.Zip(Names, (seconds, name) =>
                    (seconds, MemoryMarshal.Cast<byte, double>(File.ReadAllBytes(Path.Combine(folder.FullName, name))).ToArray())
                ),
            ];
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
