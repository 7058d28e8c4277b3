using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// Agreement among institutions without a server (DESIGN section 8): Raft (Ongaro and Ousterhout 2014) with pre-votes and a coordinator that steps down when
/// it no longer hears a majority (Ongaro's thesis 2014, sections 9.6 and 6.2). Members may crash and networks may do anything, but nobody
/// lies. Sans-I/O: synchronous, single-threaded, deterministic in its inputs and its entropy.
/// </summary>
internal sealed partial class ConsensusMachine
{
    private readonly ConsensusRules _rules;
    private readonly Election _election;
    private readonly ReplicatedLog _log;
    private readonly Quorum _quorum;
    private readonly List<ConsensusEffect> _outbox = [];
    private HardState _savedState;
    private readonly RollbackDetector _rollbacks;
    private DiskRegistration _registration;
    private Replication? _replication;
    private MembershipPlanner? _planner;
    private ConsensusSnapshot _applied;

    /// <summary>
    /// Continues from <paramref name="progress"/>, as a follower. <paramref name="entropy"/> seeds the election timeouts and differs between members;
    /// <paramref name="now"/> is on the clock of <see cref="Step"/>. What is known to be committed behind the snapshot is applied in the first step.
    /// </summary>
    /// <exception cref="ArgumentException">The log on disk has gaps, or ends before what is committed.</exception>
    public ConsensusMachine(ConsensusRules rules, ConsensusProgress progress, ulong entropy, TimeSpan now)
    {
        (_rules, _savedState) = (rules, progress.State);
        _election = new Election(rules, progress.State, entropy, now);
        _log = new ReplicatedLog(progress);
        _quorum = new Quorum(rules, _log);
        _applied = progress.Snapshot;
        _rollbacks = new RollbackDetector(_election, _log);
        _registration = new DiskRegistration(rules, progress.Disk, _election, _log, new SplitMix64(~entropy).Next());
        if (!Counts)
        {
            _election.Inquire(now);
        }
    }

    /// <summary>What this institution is in the current ballot.</summary>
    public ConsensusRole Role => _election.Role;

    /// <summary>Whether this institution votes, stands and acknowledges: not on a disk that was empty, until the others have admitted it (DESIGN section 8).</summary>
    public bool Counts => _registration.Counts;

    /// <summary>
    /// It is admitted, and will count once what its last agreements stand for is durable here, such as the last model: <see cref="ConsensusInput.FilesSaved"/>. Its earlier
    /// disk may have been one of few that had that.
    /// </summary>
    public bool IsWaitingForFiles => !Counts && _registration.IsAdmitted(_applied);

    /// <summary>The highest ballot seen.</summary>
    public Ballot Ballot => _election.State.Ballot;

    /// <summary>Who coordinates, as far as is known: itself, who was heard from last, or null.</summary>
    public NodeId? Coordinator => _election.Coordinator;

    /// <summary>Where the log ends.</summary>
    public LogPosition Last => _log.Last;

    /// <summary>The index up to which everything is agreed, as far as is known.</summary>
    public long Committed => _log.Committed;

    /// <summary>When the host must next send <see cref="ConsensusInput.Tick"/>, on the clock of <c>now</c>; null for a coordinator that is alone.</summary>
    public TimeSpan? NextDeadline => _replication is null ? _election.At : _replication.Deadline;

    /// <summary>
    /// The entries of a request that may not be committed yet. To answer it is to say that what they stand for is safe here: the host makes it so first. What is
    /// committed already is safe with a majority, whoever else has it.
    /// </summary>
    public ImmutableArray<LogEntry> Unproven(ConsensusMessage.AppendRequest request) => [.. request.Entries.Where(e => e.Index > Math.Max(request.Committed, Committed))];

    /// <summary>Takes one input. <paramref name="now"/> is monotonic. Effects are appended in the order they must happen.</summary>
    /// <exception cref="ArgumentException">A host proposed what only the machine does.</exception>
    public void Step(ConsensusInput input, TimeSpan now, List<ConsensusEffect> effects)
    {
        switch (input)
        {
            case ConsensusInput.Tick:
                OnTick(now);
                break;
            case ConsensusInput.Propose m:
                OnProposal(m);
                break;
            case ConsensusInput.Steer m:
                OnSteer(m, now);
                break;
            case ConsensusInput.FilesSaved when IsWaitingForFiles:
                _registration.Enter(now);
                break;
            case ConsensusInput.Received m when Objection(m) is { } reason:
                _outbox.Add(new ConsensusEffect.Refused(m.From, reason));
                break;
            case ConsensusInput.Received m:
                CheckForRollback(m, now, effects);
                OnMessage(m.From, m.Message, now);
                break;
        }

        Conclude(effects, now);
    }

    private ConsensusRefusal? Objection(ConsensusInput.Received input) =>
        !MayHear(input.From) ? ConsensusRefusal.NotAMember
            : !MessageShape.IsSound(input.Message, _replication?.Ballot) ? ConsensusRefusal.Malformed
            : null;

    /// <summary>Treats a rolled-back disk like a lost one, except that its log is kept.</summary>
    private void CheckForRollback(ConsensusInput.Received input, TimeSpan now, List<ConsensusEffect> effects)
    {
        _rollbacks.Record(input.From, input.Message);
        if (_rollbacks.Lost(input.Message, _registration) is { } acknowledged)
        {
            _registration = _registration.Renewed(acknowledged);
            StepDown(now);
            _election.Withdraw();

            // Ahead of this step's other writes, which would hide the rollback after a crash.
            effects.Add(new ConsensusEffect.RolledBack(_registration.Disk, input.From, Last.Index, acknowledged));
        }
    }

    private void OnProposal(ConsensusInput.Propose proposal)
    {
        if (proposal.Agreement is Agreement.BallotOpened or Agreement.DiskAdmitted or Agreement.Reconfigured)
        {
            throw new ArgumentException("The machine itself starts Raft terms, admits disks and changes the membership.", nameof(proposal));
        }

        ProposalRefusal? refusal = _replication is null ? ProposalRefusal.NotCoordinator
            : _log.Last.Index - _log.Committed >= _rules.Limits.Uncommitted ? ProposalRefusal.TooManyUncommitted
            : null;
        if (refusal is { } reason)
        {
            _outbox.Add(new ConsensusEffect.ProposalRefused(proposal.Number, reason, Coordinator));
            return;
        }

        var entry = _log.Append(Ballot, proposal.Agreement);
        _outbox.Add(new ConsensusEffect.ProposalAccepted(proposal.Number, entry.Position));
        _replication!.SendAll();
    }

    private void OnMessage(NodeId from, ConsensusMessage message, TimeSpan now)
    {
        // A ballot that somebody only asks about is nobody's yet (thesis section 9.6).
        if (message.Ballot > Ballot && message is not (ConsensusMessage.PreVoteRequest or ConsensusMessage.PreVoteReply { Granted: true }))
        {
            StepDown(now);
            _election.Enter(message.Ballot);
        }

        if (message is (ConsensusMessage.AppendRequest or ConsensusMessage.InstallSnapshot) && message.Ballot == Ballot)
        {
            _election.Follow(from, now);
        }

        switch (message)
        {
            case ConsensusMessage.Inquiry m:
                Tell(from, _registration.Answer(m));
                break;
            case ConsensusMessage.Account m when _registration.Take(from, m, now) is { } word:
                TellAll(word, now);
                break;
            case ConsensusMessage.PreVoteRequest or ConsensusMessage.VoteRequest when !Counts:
                break;
            case ConsensusMessage.PreVoteRequest m:
                Tell(from, _election.Answer(m, Last, now));
                break;
            case ConsensusMessage.PreVoteReply { Granted: true } m when Role == ConsensusRole.PreCandidate && m.Ballot == Ballot.Next:
                Count(from, now);
                break;
            case ConsensusMessage.VoteRequest m:
                Tell(from, _election.Answer(from, m, Last, now));
                break;
            case ConsensusMessage.VoteReply { Granted: true } m when Role == ConsensusRole.Candidate && m.Ballot == Ballot:
                Count(from, now);
                break;
            case ConsensusMessage.TimeoutNow m when m.Ballot == Ballot && Role == ConsensusRole.Follower && MayStand:
                _election.Withdraw();
                Stand(_election.Campaign(Last, now), now);
                break;
            case ConsensusMessage.AppendRequest m:
                Acknowledge(from, FollowerAnswers.Answer(m, _log, Ballot));
                break;
            case ConsensusMessage.InstallSnapshot m:
                OnInstall(from, m);
                break;
            case ConsensusMessage.AppendReply or ConsensusMessage.InstallReply or ConsensusMessage.Learned
                when _replication is not null && message.Ballot == Ballot && _replication.Tracks(from):
                OnReply(_replication, from, message, now);
                break;
        }
    }

    private void OnInstall(NodeId from, ConsensusMessage.InstallSnapshot m)
    {
        var (reply, saved) = FollowerAnswers.Answer(m, _log, Ballot);
        if (saved is not null)
        {
            _applied = m.Snapshot;
            _outbox.AddRange([saved, new ConsensusEffect.Restore(m.Snapshot)]);
        }

        Acknowledge(from, reply);
    }

    private void OnReply(Replication replication, NodeId from, ConsensusMessage reply, TimeSpan now)
    {
        replication.OnReply(from, reply, now);
        if (replication.Admission(from) is { } admission)
        {
            _log.Append(Ballot, admission);
            replication.SendAll();
        }
    }

    /// <summary>
    /// Commits what a majority has saved, but only up to an entry of this ballot: an older one on a majority of disks may still be replaced (section 5.4.2,
    /// figure 8), and is committed by what follows it.
    /// </summary>
    private void CommitSaved()
    {
        if (_replication is { SavedByMajority: var saved } && saved > _log.Committed && _log.BallotAt(saved) == Ballot)
        {
            _log.Commit(saved);
            _replication.Beat();
        }
    }

    /// <summary>Ends a step: what changed is saved first, and everything else follows it.</summary>
    private void Conclude(List<ConsensusEffect> effects, TimeSpan now)
    {
        CommitSaved();
        var configuration = _applied.Configuration;
        for (; _applied.Last.Index < _log.Committed; _applied = _applied.With(_log[_applied.Last.Index + 1]))
        {
            _outbox.Add(new ConsensusEffect.Apply(_log[_applied.Last.Index + 1]));
        }

        if (!ReferenceEquals(configuration, _applied.Configuration))
        {
            OnConfigurationCommitted(now);
        }

        var change = _log.TakeChange();
        if (change is not null || _election.State != _savedState)
        {
            _savedState = _election.State;
            effects.Add(new ConsensusEffect.Persist(_savedState, change));
        }

        // What is not applied yet is not compacted, either.
        if (_log.CompactBeyond(_rules.Limits.LogEntries, _rules.Fold) is { } snapshot)
        {
            _outbox.Add(snapshot);
        }

        effects.AddRange(_outbox.Select(e => e is ConsensusEffect.Send m ? Stamped(m) : e));
        _outbox.Clear();
    }

    private ConsensusEffect.Send Stamped(ConsensusEffect.Send send) =>
        send with { Message = send.Message with { Speaker = _registration.Disk, Watermark = _rollbacks.WatermarkOf(send.To) } };

    /// <summary>Who does not count only says what it has learned.</summary>
    private void Acknowledge(NodeId to, ConsensusMessage answer) => Tell(to, answer switch
    {
        ConsensusMessage.AppendReply { Matches: true } m when !Counts => new ConsensusMessage.Learned(m.Ballot, m.Index),
        ConsensusMessage.InstallReply { Index: > 0 } m when !Counts => new ConsensusMessage.Learned(m.Ballot, m.Index),
        _ => answer,
    });

    private void Tell(NodeId to, ConsensusMessage message) => _outbox.Add(new ConsensusEffect.Send(to, message));
}
