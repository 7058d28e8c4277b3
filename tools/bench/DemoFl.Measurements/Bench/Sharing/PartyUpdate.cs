using System.Runtime.InteropServices;
using DemoFl.Kernels;
using DemoFl.Sharing;

namespace DemoFl.Measurements.Bench.Sharing;

/// <summary>A party's update and mask seeds: d = 1,000,000, k = 32, three leaders, 1,000 parties.</summary>
internal sealed class PartyUpdate : IDisposable
{
    public const int Length = 1_000_000;
    public const int Leaders = 3;
    public const int Parties = 1000;

    private readonly Update _update = new(RingWidth.Bits32, Length, Parties, largestChange: 1 / 128f);
    private readonly RingVector _lanes = new(RingWidth.Bits64, Lanes.Count);
    private readonly MaskSeed[] _seeds = Leader.Seeds(Leaders);

    /// <summary>Encodes and masks, as a party does each round.</summary>
    public void Prepare()
    {
        using var rounding = new SecureRounding();
        _update.Encode(rounding);
        foreach (var seed in _seeds)
            Mask.Subtract(seed, _update.Words, _lanes);
    }

    /// <summary>Reads d floats and writes d words, nothing more.</summary>
    public void Copy() => MemoryMarshal.AsBytes(_update.After.AsSpan()).CopyTo(_update.Words.Bytes);

    /// <summary>Decodes the words as the aggregate and applies it to the model.</summary>
    public void Decode() => _update.Apply(totalSampleCount: 500 * Parties);

    public void Dispose() => Array.ForEach(_seeds, seed => seed.Dispose());
}
