using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>A change of the log on disk: what stands behind <paramref name="KeptUpTo"/> is dropped, then <paramref name="Appended"/> follows it.</summary>
/// <param name="KeptUpTo">An index, never below what is committed.</param>
/// <param name="Appended">From there on without gaps.</param>
/// <param name="Committed">
/// Up to here all is known to be committed. Of the rounds up to here only the last one's model is still needed; older ones may be removed once this is durable.
/// Raft does without it and learns it anew after a restart. But a coordinator that has not learned it yet would ask for the models of rounds that
/// were committed long ago, and where a minority is gone for good, it might never learn it.
/// </param>
internal sealed record LogChange(long KeptUpTo, ImmutableArray<LogEntry> Appended, long Committed);

/// <summary>Why a proposal was not taken.</summary>
internal enum ProposalRefusal
{
    /// <summary>Another institution coordinates, or none.</summary>
    NotCoordinator = 1,

    /// <summary><see cref="ConsensusLimits.Uncommitted"/> entries already wait for a majority.</summary>
    TooManyUncommitted = 2,
}

/// <summary>Why a message was not looked at.</summary>
internal enum ConsensusRefusal
{
    /// <summary>Its speaker is no member of the run.</summary>
    NotAMember = 1,

    /// <summary>No coordinator sends entries like these: too many, with gaps, or of ballots out of order.</summary>
    Malformed = 2,
}

/// <summary>
/// What an institution's consensus wants done, in order: an effect starts only when the ones before it are finished, so what is to be saved is durable
/// before anything is sent, applied or claimed that depends on it.
/// </summary>
internal abstract record ConsensusEffect
{
    private ConsensusEffect()
    {
    }

    /// <summary>
    /// Write, fsync, and only then go on; the state not later than the log. A failed fsync stops the process. The models of rounds behind
    /// <see cref="LogChange.Committed"/> are durable already.
    /// </summary>
    /// <param name="State">As it is now, changed or not.</param>
    /// <param name="Log">How the log changes, or null.</param>
    public sealed record Persist(HardState State, LogChange? Log) : ConsensusEffect;

    /// <summary>
    /// Replace the snapshot and drop the log up to it, or all of the log, as one durable step: half of it would lose what was acknowledged.
    /// </summary>
    public sealed record SaveSnapshot(ConsensusSnapshot Snapshot, bool KeepsLaterEntries) : ConsensusEffect;

    /// <summary>
    /// This member has less than it once acknowledged. Store its new disk id durably and warn the operator. It is no voter until readmitted.
    /// </summary>
    /// <param name="Disk">Replaces <see cref="ConsensusProgress.Disk"/>.</param>
    /// <param name="Witness">The peer that remembers more.</param>
    /// <param name="Stored">The last log index on this disk.</param>
    /// <param name="Acknowledged">The last log index that the peer remembers.</param>
    public sealed record RolledBack(DiskId Disk, NodeId Witness, long Stored, long Acknowledged) : ConsensusEffect;

    /// <summary>Tell one institution. May be lost.</summary>
    public sealed record Send(NodeId To, ConsensusMessage Message) : ConsensusEffect;

    /// <summary>
    /// This is agreed, for ever. In the order of the log, each index once in a life of the machine, from the snapshot that the life began with.
    /// </summary>
    public sealed record Apply(LogEntry Entry) : ConsensusEffect;

    /// <summary>What was agreed up to here is known only by what it comes to: the entries between are not applied one by one.</summary>
    public sealed record Restore(ConsensusSnapshot Snapshot) : ConsensusEffect;

    /// <summary>
    /// This institution coordinates. It knows everything that was ever agreed when its own <see cref="Agreement.BallotOpened"/> is applied, not before.
    /// </summary>
    public sealed record BecameCoordinator(Ballot Ballot) : ConsensusEffect;

    /// <summary>It no longer does. What it proposed may still be agreed, or never.</summary>
    public sealed record SteppedDown(Ballot Ballot) : ConsensusEffect;

    /// <summary>Proposed at this position: agreed if an entry of this ballot is applied there.</summary>
    public sealed record ProposalAccepted(long Number, LogPosition Position) : ConsensusEffect;

    /// <summary>Not proposed; <paramref name="Coordinator"/> may be able to, if it is known.</summary>
    public sealed record ProposalRefused(long Number, ProposalRefusal Reason, NodeId? Coordinator) : ConsensusEffect;

    /// <summary>A message changed nothing, and why.</summary>
    public sealed record Refused(NodeId From, ConsensusRefusal Reason) : ConsensusEffect;
}
