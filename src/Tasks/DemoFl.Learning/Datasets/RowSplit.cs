using DemoFl.Privacy;

namespace DemoFl.Learning;

/// <summary>A table's rows for training and for evaluation, as indices.</summary>
internal sealed record RowSplit(int[] Train, int[] Test)
{
    /// <summary>
    /// The digest by which runs know a <see cref="StoredSplit"/> while persons come and go; null if the split was drawn from the present
    /// rows alone, and is known by the <see cref="DigestOf"/> its held-out rows.
    /// </summary>
    public ulong? StoredDigest { get; init; }

    /// <summary>A hash of the values of each of these examples.</summary>
    public static ulong[] HashesOf(Dataset all, IEnumerable<int> rows) => [.. rows.Select(row => HashOf(all, row))];

    /// <summary>A hash of the values of every example.</summary>
    public static ulong[] HashesOf(Dataset all) => HashesOf(all, Enumerable.Range(0, all.Count));

    /// <summary>A digest of examples in any order. The digests of disjoint sets add up to that of their union.</summary>
    public static ulong DigestOf(IEnumerable<ulong> hashes) => hashes.Aggregate(0UL, (digest, hash) => digest + hash);

    private static ulong HashOf(Dataset all, int row)
    {
        ulong hash = Mixing.Of(OwnerTable.HashOf(all.TargetOf(row), levels: null));
        foreach (float value in all.FeaturesOf(row))
        {
            hash = Mixing.Of(hash ^ OwnerTable.HashOf(value, levels: null));
        }

        return hash;
    }
}
