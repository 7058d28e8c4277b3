namespace DemoFl.Protocol;

/// <summary>
/// What is on an institution's disk, change by change: what <see cref="ConsensusEffect.Persist"/> and <see cref="ConsensusEffect.SaveSnapshot"/> make of it.
/// For hosts that write and read it. Not thread-safe.
/// </summary>
internal sealed class SavedConsensus(ConsensusProgress progress)
{
    private readonly List<LogEntry> _entries = [.. progress.Entries];

    /// <summary>As last saved.</summary>
    public HardState State { get; private set; } = progress.State;

    /// <summary>As last saved.</summary>
    public ConsensusSnapshot Snapshot { get; private set; } = progress.Snapshot;

    /// <summary>The log behind the snapshot.</summary>
    public IReadOnlyList<LogEntry> Entries => _entries;

    /// <summary>The index of the last entry.</summary>
    public long Last => Snapshot.Last.Index + _entries.Count;

    /// <summary>Up to here all is known to be committed.</summary>
    public long Committed { get; private set; } = progress.Committed;

    /// <summary>What a machine begins with after a restart.</summary>
    public ConsensusProgress Progress => new(State, Snapshot, [.. _entries], Committed) { Disk = Disk };

    /// <summary>The disk's id, which <see cref="ConsensusEffect.RolledBack"/> replaces.</summary>
    public DiskId Disk { get; set; } = progress.Disk;

    /// <summary>Takes the change of a <see cref="ConsensusEffect.Persist"/>.</summary>
    /// <exception cref="ArgumentException">It is not one of this log, and changed nothing.</exception>
    public void Persist(HardState state, LogChange? change)
    {
        if (change is not null)
        {
            if (change.KeptUpTo < Math.Max(Snapshot.Last.Index, Committed) || change.KeptUpTo > Last || change.Committed > change.KeptUpTo + change.Appended.Length)
            {
                throw new ArgumentException(
                    $"A log that ends at {Last} and is committed up to {Committed} cannot be kept up to {change.KeptUpTo} and committed up to {change.Committed}.",
                    nameof(change));
            }

            LogEntry.RequireNoGaps(change.KeptUpTo, change.Appended);
            int kept = (int)(change.KeptUpTo - Snapshot.Last.Index);
            _entries.RemoveRange(kept, _entries.Count - kept);
            _entries.AddRange(change.Appended);
            Committed = Math.Max(Committed, change.Committed);
        }

        State = state;
    }

    /// <summary>Takes a <see cref="ConsensusEffect.SaveSnapshot"/>.</summary>
    /// <exception cref="ArgumentException">It goes back, or keeps what is not there, and changed nothing.</exception>
    public void Save(ConsensusSnapshot snapshot, bool keepsLaterEntries)
    {
        long folded = snapshot.Last.Index - Snapshot.Last.Index;
        if (folded < 0 || (keepsLaterEntries ? folded > _entries.Count : snapshot.Last.Index < Committed))
        {
            throw new ArgumentException(
                $"A log from {Snapshot.Last.Index + 1} to {Last}, committed up to {Committed}, cannot be replaced up to {snapshot.Last.Index}.", nameof(snapshot));
        }

        _entries.RemoveRange(0, keepsLaterEntries ? (int)folded : _entries.Count);
        (Snapshot, Committed) = (snapshot, Math.Max(Committed, snapshot.Last.Index));
    }
}
