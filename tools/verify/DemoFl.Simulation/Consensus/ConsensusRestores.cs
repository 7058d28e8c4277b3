namespace DemoFl.Simulation;

/// <summary>
/// One member's backups, and the oracle for R9: a restored member stops counting with the first message from a peer that saw more of it,
/// and no other member reports a rollback.
/// </summary>
/// <remarks>
/// A rollback without such a witness is undetectable, and voids Raft's guarantees. So a restored member receives nothing else until then.
/// </remarks>
internal sealed class ConsensusRestores
{
    private readonly List<(ConsensusProgress Disk, ConsensusModels Models)> _backups = [];
    private readonly Dictionary<NodeId, LogPosition> _seen = [];
    private (SavedConsensus Disk, DiskId Id)? _restored;

    public bool HasBackup => _backups.Count > 0;

    /// <summary>Whether this is a restored disk that still has its old id.</summary>
    public bool IsUndetected(ConsensusDisk disk) => _restored == (disk.Saved, disk.Saved.Disk);

    public void BackUp(ConsensusDisk disk, ConsensusModels models) => _backups.Add((disk.Saved.Progress, models.Copy()));

    /// <summary>Restores any backup, also one of an earlier disk, or one that was restored before.</summary>
    public (ConsensusDisk Disk, ConsensusModels Models) Restore(SplitMix64 randomness)
    {
        var (progress, models) = _backups[randomness.Below(_backups.Count)];
        var disk = new ConsensusDisk(randomness, progress);
        _restored = (disk.Saved, progress.Disk);
        return (disk, models.Copy());
    }

    /// <summary>The highest Raft term and index that a peer has acknowledged or sent to this process.</summary>
    public LogPosition SeenOf(NodeId peer) => _seen.GetValueOrDefault(peer);

    public void See(ConsensusInput.Received input)
    {
        var shown = input.Message switch
        {
            ConsensusMessage.AppendReply { Matches: true, Index: > 0 } m => new LogPosition(m.Index, m.Ballot),
            ConsensusMessage.AppendRequest { Entries: [.., var last] } m => new LogPosition(last.Index, m.Ballot),
            _ => default,
        };
        if (shown.IsUpToDateWith(SeenOf(input.From)))
        {
            _seen[input.From] = shown;
        }
    }

    public void Crash() => _seen.Clear();
}
