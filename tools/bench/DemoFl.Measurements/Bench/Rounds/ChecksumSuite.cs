using System.Security.Cryptography;
using DemoFl.Sharing;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>The checksums of a round, one for each party and the server's, against the rest of its CPU time without training.</summary>
internal sealed class ChecksumSuite : ISuite
{
    public string Name => "checksum";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        var (parameters, warmUps, rounds) = isQuick ? (10_000, 0, 2) : (1_000_000, 40, 31);
        var few = new IdleFederation(Nodes: 3, parameters, Layout.Masked) { IsExact = true };
        return
        [
            await CompareAsync("checksum-3", few, warmUps, rounds),
            await CompareAsync("checksum-10", few with { Nodes = 10 }, warmUps, rounds),
            await CompareAsync("checksum-3-ring-64", few with { RingBits = 64 }, warmUps, rounds),
        ];
    }

    private static async Task<Row> CompareAsync(string name, IdleFederation federation, int warmUps, int rounds)
    {
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count + SumChecksum.Words);
        var vectors = new RingVector[federation.Nodes + 1];
        for (int i = 0; i < vectors.Length; i++)
        {
            vectors[i] = new RingVector((RingWidth)federation.RingBits, federation.Parameters);
            RandomNumberGenerator.Fill(vectors[i].Bytes);
        }

        await using var paced = await PacedFederation.StartAsync(federation, warmUps + rounds);
        void WriteChecksums() => Array.ForEach(vectors, vector => SumChecksum.Write(vector, lanes));
        Task<double> ChecksumsMsAsync() => Task.FromResult(1000 * InTurn.SecondsOf(WriteChecksums));
        async Task<double> RoundMsAsync() => 1000 * (await paced.RoundAsync()).CpuSeconds;
        double[][] taken = await InTurn.RunAsync<double>(warmUps, rounds, ChecksumsMsAsync, RoundMsAsync);
        double[] rest = [.. taken[1].Zip(taken[0], (round, checksums) => round - checksums)];
        return Row.Compare(name, "CPU-ms", taken[0], rest, Budget.AtMost(0.05));
    }
}
