using System.Runtime.InteropServices;
using DemoFl.Ledger;

namespace DemoFl.Measurements.Bench.Ledgers;

/// <summary>
/// Lower bound for verifying a block: OpenSSL hashes all vectors on two threads, and numpy aggregates and steps. Vectors are stored in
/// numpy's fastest format. A hundred signatures would add a few milliseconds.
/// </summary>
internal static class NumpyBlock
{
    private const string Script = """
        import hashlib, sys, time
        import numpy as np
        from concurrent.futures import ThreadPoolExecutor
        for turn in range(int(sys.argv[3])):
            begin = time.perf_counter()
            vectors = np.fromfile(sys.argv[1], np.int64).reshape(int(sys.argv[2]), -1)
            with ThreadPoolExecutor(2) as two:
                digests = list(two.map(lambda vector: hashlib.sha256(vector).digest(), vectors))
            assert vectors.min() >= -2**48 and vectors.max() <= 2**48
            x = vectors.astype(float)
            factors = 1 / np.sqrt(np.einsum('ij,ij->i', x, x))
            chosen = np.argsort(-factors * (x @ (factors @ x)))[:len(x) // 2 + 1]
            shares = np.zeros(len(x))
            shares[chosen] = 1 / len(chosen)
            model = np.rint(0.1 * (shares @ x)).astype(np.int64)
            digests.append(hashlib.sha256(model).digest())
            print(time.perf_counter() - begin)
        """;

    /// <summary>Seconds per repetition; empty without numpy.</summary>
    public static async Task<double[]> RunAsync(Block block, int times)
    {
        string path = Path.GetTempFileName();
        try
        {
            await using (var file = File.Create(path))
            {
                foreach (var contribution in block.Contributions)
                {
                    file.Write(MemoryMarshal.AsBytes(contribution.Vector.AsSpan()));
                }
            }

            return [.. (await PeerPython.RunAsync(Script, path, $"{block.Contributions.Length}", $"{times}")).Select(line => line[0])];
        }
        finally
        {
            File.Delete(path);
        }
    }
}
