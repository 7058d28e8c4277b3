namespace DemoFl.Simulation;

/// <summary>
/// An institution's ballot, vote, log and snapshot on a disk that keeps what was synced, and of the rest, after a crash, only as much as it had come to.
/// </summary>
internal sealed class ConsensusDisk(SplitMix64 randomness, ConsensusProgress? copy = null)
{
    private readonly List<ConsensusEffect> _unsynced = [];

    /// <summary>What a restart would find.</summary>
    public SavedConsensus Saved { get; } = new(copy ?? ConsensusProgress.None with { Disk = new DiskId(randomness.Next() | 1) });

    /// <summary>The entry at an index, or null if it is in the snapshot or was never written.</summary>
    public LogEntry? At(long index) => index > Saved.Snapshot.Last.Index && index <= Saved.Last ? Saved.Entries[(int)(index - Saved.Snapshot.Last.Index - 1)] : null;

    public void Write(ConsensusEffect effect) => _unsynced.Add(effect);

    public void Sync()
    {
        _unsynced.ForEach(Keep);
        _unsynced.Clear();
    }

    /// <summary>The machine goes down.</summary>
    public void Crash()
    {
        _unsynced.GetRange(0, randomness.Below(_unsynced.Count + 1)).ForEach(Keep);
        _unsynced.Clear();
    }

    private void Keep(ConsensusEffect effect)
    {
        switch (effect)
        {
            case ConsensusEffect.Persist m:
                Saved.Persist(m.State, m.Log);
                break;
            case ConsensusEffect.RolledBack m:
                Saved.Disk = m.Disk;
                break;
            case ConsensusEffect.SaveSnapshot m:
                Saved.Save(m.Snapshot, m.KeepsLaterEntries);
                break;
        }
    }
}
