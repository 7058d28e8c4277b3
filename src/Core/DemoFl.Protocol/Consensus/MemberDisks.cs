using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>Maps each voting member to its admitted disk. Has value equality.</summary>
internal sealed class MemberDisks : IEquatable<MemberDisks>
{
    /// <summary>The empty map.</summary>
    public static readonly MemberDisks None = new([]);

    private readonly ImmutableSortedDictionary<NodeId, DiskId> _disks;

    private MemberDisks(IEnumerable<KeyValuePair<NodeId, DiskId>> disks) =>
        _disks = ImmutableSortedDictionary.CreateRange(Comparer<NodeId>.Create((left, right) => left.Value.CompareTo(right.Value)), disks);

    /// <summary>Each member once, by id.</summary>
    public IEnumerable<KeyValuePair<NodeId, DiskId>> All => _disks;

    /// <exception cref="ArgumentException">A member is there twice, with different disks.</exception>
    public static MemberDisks Of(IEnumerable<KeyValuePair<NodeId, DiskId>> disks) => new(disks);

    /// <summary>The member's disk, or null.</summary>
    public DiskId? Of(NodeId member) => _disks.TryGetValue(member, out var disk) ? disk : null;

    /// <summary>A copy with one member's disk set.</summary>
    public MemberDisks With(NodeId member, DiskId disk) => new(_disks.SetItem(member, disk));

    /// <inheritdoc/>
    public bool Equals(MemberDisks? other) => other is not null && _disks.SequenceEqual(other._disks);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as MemberDisks);

    /// <inheritdoc/>
    public override int GetHashCode() => _disks.Aggregate(0, (hash, disk) => HashCode.Combine(hash, disk.Key, disk.Value));

    /// <inheritdoc/>
    public override string ToString() => string.Join(", ", _disks.Select(d => $"{d.Key} with {d.Value}"));
}
