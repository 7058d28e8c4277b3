using System.Buffers.Binary;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// What a party draws in a round follows from the job's seed, the round and the party's name, so that a run with the same names and data trains
/// the same whatever its keys and leaders.
/// </summary>
internal static class PartySeed
{
    /// <summary>Of one party in one round.</summary>
    public static ulong Of(RoundSpec spec, string party)
    {
        ulong round = spec is { Training.IsRepeatable: true, Details.Index: var index } ? (ulong)index : spec.Round.Value;
        var hash = new CanonicalWriter("training-seed").UInt64(spec.Training.Seed).UInt64(round).Text(party).ToHash();
        return BinaryPrimitives.ReadUInt64BigEndian(hash.ToArray());
    }
}
