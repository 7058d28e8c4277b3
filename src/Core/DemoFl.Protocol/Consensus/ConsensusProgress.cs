using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>What the host read from its disk: everything that a life of the machine begins with.</summary>
/// <param name="State">As last saved by <see cref="ConsensusEffect.Persist"/>.</param>
/// <param name="Snapshot">As last saved by <see cref="ConsensusEffect.SaveSnapshot"/>.</param>
/// <param name="Entries">The log behind the snapshot, without gaps.</param>
/// <param name="Committed">The last <see cref="LogChange.Committed"/>. What lies in the snapshot is committed in any case.</param>
internal sealed record ConsensusProgress(HardState State, ConsensusSnapshot Snapshot, ImmutableArray<LogEntry> Entries, long Committed = 0)
{
    /// <summary>Nothing yet, on a disk without a number.</summary>
    public static readonly ConsensusProgress None = new(default, ConsensusSnapshot.Empty, []);

    /// <summary>The number of the disk.</summary>
    public DiskId Disk { get; init; }
}
