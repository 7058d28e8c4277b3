using System.Numerics;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Chaos.Training;

namespace DemoFl.Chaos.Oracle;

/// <summary>
/// What the model must be after each round, computed from the grid updates alone and in the plainest way: whole numbers are added up, then
/// W_{t+1} = W_t + sum * (c / (2^(b-1) - 1) * (C_max / sum C)) in doubles, rounded to float (DESIGN section 6). Not thread-safe.
/// </summary>
internal sealed class ExactModel(int dimension, bool clips = true)
{
    private const int RingBits = 32;

    private float[] _values = GridUpdates.StartOf(dimension);

    public ReadOnlySpan<float> Values => _values;

    /// <summary>SHA-256 of its float32 bytes, as hexadecimal digits.</summary>
    public string Hash => HashOf(_values);

    /// <summary>Likewise, of any values.</summary>
    public static string HashOf(ReadOnlySpan<float> values) => Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes(values)));

    /// <summary>Takes one round's sum.</summary>
    /// <param name="parties">B, by name; at least one.</param>
    /// <param name="selected">n_max, the parties that were selected: it sets b.</param>
    public void Commit(IReadOnlyCollection<string> parties, int selected) => _values = After(parties, selected);

    /// <summary>Takes the sum of a round of which only is known how many are in it, and what came of it. False, and no change, when that is nobody's sum.</summary>
    /// <param name="among">All that may be in it, a few.</param>
    /// <param name="count">So many are.</param>
    /// <param name="hash">Of the model after it.</param>
    public bool TryCommit(IReadOnlyList<string> among, int count, string hash)
    {
        for (int selected = among.Count; selected >= count; selected--)
        {
            for (uint chosen = 0; chosen < 1u << among.Count; chosen++)
            {
                if (BitOperations.PopCount(chosen) == count
                    && After([.. among.Where((_, i) => (chosen >> i & 1) == 1)], selected) is var values && HashOf(values) == hash)
                {
                    _values = values;
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>2^(b-1) - 1 with b = k - ceil(log2 n_max).</summary>
    public static long MaxUnitsOf(int selected)
    {
        int bits = RingBits;
        for (int places = 1; places < selected; places *= 2)
        {
            bits--;
        }

        return (1L << (bits - 1)) - 1;
    }

    /// <summary>q, exact where C_max = 2^(b-1) - 1, and else nearer to a whole number than stochastic rounding can tell (<see cref="GridUpdates"/>).</summary>
    public static long UnitsOf(double delta, long samples, long maxUnits)
    {
        decimal exact = (decimal)delta * samples * maxUnits / GridUpdates.MaxSamples / (decimal)GridUpdates.Clip;
        return (long)Math.Round(exact);
    }

    private float[] After(IReadOnlyCollection<string> parties, int selected) =>
        clips ? Clipped(parties, selected) : FedAvg(GridUpdates.RoundOf(_values), parties);

    /// <summary>
    /// Without dither, exact averaging equals float64 FedAvg bit for bit. With n parties, the mean is a fraction of float32 steps whose
    /// denominator is odd and at most 3n, so it is further from a rounding tie than the fixed-point error reaches.
    /// </summary>
    private float[] FedAvg(ulong round, IReadOnlyCollection<string> parties)
    {
        (double Count, float[] Delta)[] updates =
            [.. parties.Select(party => ((double)GridUpdates.SamplesOf(party), GridUpdates.DeltaOf(party, round, _values.Length)))];
        double samples = updates.Sum(update => update.Count);
        return [.. _values.Select((value, i) => (float)(value + (updates.Sum(update => update.Count * update.Delta[i]) / samples)))];
    }

    private float[] Clipped(IReadOnlyCollection<string> parties, int selected)
    {
        long maxUnits = MaxUnitsOf(selected);
        ulong round = GridUpdates.RoundOf(_values);
        var sum = new long[_values.Length];
        long samples = 0;
        foreach (string party in parties)
        {
            long own = GridUpdates.SamplesOf(party);
            sbyte[] steps = GridUpdates.StepsOf(party, round, _values.Length);
            int[] possible = [.. Enumerable.Range(-GridUpdates.MaxSteps, (2 * GridUpdates.MaxSteps) + 1)];
            long[] units = [.. possible.Select(s => UnitsOf(s * GridUpdates.Step, own, maxUnits))];
            samples += own;
            for (int i = 0; i < sum.Length; i++)
            {
                sum[i] += units[steps[i] + GridUpdates.MaxSteps];
            }
        }

        double step = GridUpdates.Clip / maxUnits * ((double)GridUpdates.MaxSamples / samples);
        return [.. _values.Select((value, i) => (float)(value + (sum[i] * step)))];
    }
}
