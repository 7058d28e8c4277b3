using System.Runtime.InteropServices;
using DemoFl.Learning;

namespace DemoFl.Measurements.Bench.LargeModels;

/// <summary>
/// A model of any size whose values repeat with a prime period, so that trainers and oracle need no memory and a misplaced chunk shows.
/// Values lie on a binary grid and the counts add up to a power of two, so the weighted mean is exact in float32.
/// </summary>
internal sealed class PeriodicModel(int parameters, int parties)
{
    private const int Period = 16_363;

    public long ByteLength => (long)parameters * sizeof(float);

    public static long CountOf(int party) => party == 0 ? 2 : 1L << party;

    /// <summary>One period of a party's model after a training round.</summary>
    public static byte[] Trained(int party, int round) => PeriodOf(i => ValueOf(party, round, i));

    /// <summary>Whether the bytes at an offset are those of a period's repetitions.</summary>
    public static bool Matches(byte[] period, long offset, ReadOnlySpan<byte> bytes)
    {
        var expected = period.AsSpan((int)(offset % period.Length));
        return expected.StartsWith(bytes) || (bytes.StartsWith(expected) && Matches(period, 0, bytes[expected.Length..]));
    }

    /// <summary>The oracle: one period of the weighted mean after a round, or of the start for round 0.</summary>
    public byte[] Mean(int round) => PeriodOf(i => WeightedSum(round, i) / (1L << parties));

    public IEnumerable<ReadOnlyMemory<byte>> Repeat(byte[] period)
    {
        for (long at = 0; at < ByteLength; at += period.Length)
        {
            yield return period.AsMemory(0, (int)Math.Min(period.Length, ByteLength - at));
        }
    }

    public void SaveStart(string path)
    {
        var layout = new ParameterLayout([new TensorShape("bias", [1001]), new TensorShape("weight", [parameters - 1001])]);
        byte[] header = SafetensorsHeader.Encode(layout, null);
        using var file = File.Create(path);
        file.Write([.. BitConverter.GetBytes((long)header.Length), .. header]);
        foreach (var piece in Repeat(Mean(0)))
        {
            file.Write(piece.Span);
        }
    }

    /// <exception cref="MeasurementException">The checkpoint differs from the oracle in any bit.</exception>
    public void RequireMean(string checkpoint, int round)
    {
        using var file = new BinaryReader(File.OpenRead(checkpoint));
        file.BaseStream.Seek(file.ReadInt64(), SeekOrigin.Current);
        if (!Repeat(Mean(round)).All(piece => piece.Span.SequenceEqual(file.ReadBytes(piece.Length))))
        {
            throw new MeasurementException($"{checkpoint} differs from the oracle before byte {file.BaseStream.Position}.");
        }
    }

    private double WeightedSum(int round, int i)
    {
        double sum = 0;
        for (int party = 0; party < parties; party++)
        {
            sum += CountOf(party) * ValueOf(party, round, i);
        }

        return sum;
    }

    private static double ValueOf(int party, int round, int i)
    {
        int sign = i % 2 == 0 ? 1 : -1;
        double start = 1.25 + (i / 32768.0);
        int stepsPerRound = (((i * (party + 1)) + party) % 7) - 3;
        return sign * (start + (round * stepsPerRound / 2048.0));
    }

    private static byte[] PeriodOf(Func<int, double> value) =>
        MemoryMarshal.AsBytes<float>([.. Enumerable.Range(0, Period).Select(i => (float)value(i))]).ToArray();
}
