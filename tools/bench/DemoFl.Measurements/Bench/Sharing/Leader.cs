using System.Security.Cryptography;
using DemoFl.Sharing;

namespace DemoFl.Measurements.Bench.Sharing;

/// <summary>A leader that knows the seeds of some parties and adds up their masks.</summary>
internal sealed class Leader(int parties, int length = PartyUpdate.Length) : IDisposable
{
    private readonly MaskSeed[] _seeds = Seeds(parties);
    private readonly RingVector _lanes = new(RingWidth.Bits64, Lanes.Count);
    private readonly RingVector _sum = new(RingWidth.Bits32, length);

    public static MaskSeed[] Seeds(int count) =>
        [.. Enumerable.Range(0, count).Select(_ => new MaskSeed(RandomNumberGenerator.GetBytes(MaskSeed.Size)))];

    public void AddMasks()
    {
        foreach (var seed in _seeds)
            Mask.Add(seed, _sum, _lanes);
    }

    public void Dispose() => Array.ForEach(_seeds, seed => seed.Dispose());
}
