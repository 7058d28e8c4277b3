namespace DemoFl.Protocol;

/// <summary>
/// Tracks whether this institution is a voting member. After starting on an empty disk it may have lost votes and entries that others rely
/// on. It does not vote, campaign or acknowledge until a majority without it has committed its disk id and it has the log up to that entry
/// (thesis section 3.8; Michael et al. 2017), or until <see cref="FirstStart"/> shows that the cluster is new.
/// </summary>
/// <remarks>
/// Recovering from the peers' replies alone is unsafe. Of five members, E votes for D in Raft term 6, loses its disk and hears from three
/// still in term 5. It then votes for B in term 6, and one late vote lets D win that term too.
/// </remarks>
internal sealed class DiskRegistration(ConsensusRules rules, DiskId disk, Election election, ReplicatedLog log, ulong entropy)
{
    private readonly FirstStart _firstStart = new(rules, disk, entropy);

    public DiskId Disk => disk;

    public bool Counts => disk == DiskId.Unnumbered || Known.Of(rules.Self) == disk;

    private MemberDisks Known => election.State.Disks ?? MemberDisks.None;

    private bool MayBootstrap => log.Last.Index == 0 && !rules.OnlyJoins && rules.Members.Contains(rules.Self);

    /// <summary>Whether the applied log admits this disk.</summary>
    public bool IsAdmitted(ConsensusSnapshot applied) => applied.Disks.Of(rules.Self) == disk;

    /// <summary>Becomes a voter, once admitted and caught up.</summary>
    public void Enter(TimeSpan now) => election.Count(MemberDisks.None.With(rules.Self, disk), now);

    /// <summary>A registration under a new disk id, which is not admitted yet.</summary>
    /// <param name="salt">Keeps ids distinct when a snapshot of a whole machine, entropy included, is restored twice.</param>
    public DiskRegistration Renewed(long salt)
    {
        var random = new SplitMix64(_firstStart.Number ^ (ulong)salt);
        return new DiskRegistration(rules, new DiskId(random.Next() | 1), election, log, random.Next());
    }

    /// <summary>The reply to a peer's inquiry.</summary>
    public ConsensusMessage.Account Answer(ConsensusMessage.Inquiry m) => new(m.Number, Counts || log.Last.Index > 0, Known);

    /// <summary>The periodic broadcast: another inquiry, or the announcement that the run begins.</summary>
    public ConsensusMessage Ask(TimeSpan now)
    {
        election.Inquire(now);
        return MayBootstrap && _firstStart.Settle() is { } disks ? Begin(disks, now) : new ConsensusMessage.Inquiry(_firstStart.Number);
    }

    /// <summary>Handles a reply; returns a message to broadcast, or null.</summary>
    public ConsensusMessage? Take(NodeId from, ConsensusMessage.Account m, TimeSpan now)
    {
        if (Counts)
        {
            return null;
        }

        if (m.Disks.Of(rules.Self) == disk)
        {
            // Another member completed the bootstrap.
            election.Count(m.Disks, now);
            return null;
        }

        ulong asked = _firstStart.Number;
        if (MayBootstrap && _firstStart.Take(from, m) is { } disks)
        {
            return Begin(disks, now);
        }

        if (_firstStart.Number != asked && !m.HasBegun)
        {
            return new ConsensusMessage.Inquiry(_firstStart.Number);
        }

        return null;
    }

    private ConsensusMessage.Account Begin(MemberDisks disks, TimeSpan now)
    {
        election.Count(disks, now);
        return new ConsensusMessage.Account(default, true, disks);
    }
}
