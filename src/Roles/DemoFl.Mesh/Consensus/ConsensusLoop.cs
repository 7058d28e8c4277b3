using DemoFl.Mesh.Links;
using DemoFl.Wire;

namespace DemoFl.Mesh.Consensus;

/// <summary>
/// The one mailbox and the one loop around an institution's consensus. Whatever the machine wants saved is on the disk before anything that follows it; and it sees
/// no round's commit whose model is not safe here, because to answer would be to say that it is.
/// </summary>
internal sealed partial class ConsensusLoop(
    ConsensusRules rules, ConsensusProgress progress, ConsensusJournal journal, PeerNetwork others, IAgreedFiles? files, TimeProvider clock)
{
    private const int MailCapacity = 16_384;

    /// <summary>All that come up together have met by then.</summary>
    private static readonly TimeSpan SilentWait = TimeSpan.FromSeconds(10);

    private readonly LoopInbox<object> _inbox = new(new ConsensusInput.Tick(), MailCapacity, clock) { MailFirst = true };
    private ConsensusMachine _machine = NewMachine(rules, progress, TimeSpan.Zero);
    private readonly List<ConsensusEffect> _effects = [];
    private readonly List<Agreement.RoundCommitted> _rounds = [];
    private readonly Dictionary<long, Proposal> _proposed = [];
    private readonly Dictionary<LogPosition, Proposal> _waiting = [];
    private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private IAgreementListener _listener = null!;
    private ConsensusSnapshot _agreed = progress.Snapshot;
    private ConsensusSnapshot _told = progress.Entries.Where(e => e.Index <= progress.Committed).Aggregate(progress.Snapshot, (state, entry) => state.With(entry));
    private volatile object? _coordinator;
    private volatile MemberStanding _standing = new(null, Counts: false, Agreed: 0);
    private long _lastNumber;
    private TimeSpan _overslept;
    private bool _counted;
    private bool _hasSaidToWait;

    private TimeSpan Now => _inbox.Now - _overslept;

    /// <summary>Who coordinates, as far as was last known; from any thread.</summary>
    public NodeId? Coordinator => (NodeId?)_coordinator;

    /// <summary>How this institution stands among the others; from any thread.</summary>
    public MemberStanding Standing => _standing;

    /// <summary>Takes what another institution said; waits for room.</summary>
    public ValueTask HearAsync(NodeId from, ConsensusMessage message) => _inbox.PostAsync(new ConsensusInput.Received(from, message));

    /// <summary>Done when all that are to come after this institution will know it.</summary>
    /// <exception cref="OperationCanceledException">This institution does not coordinate, or no longer: it may be agreed all the same, or never.</exception>
    public async Task AgreeAsync(Agreement agreement)
    {
        var proposal = new Proposal(agreement);
        await _inbox.PostAsync(proposal);

        // Who leaves waits for its own coordinator, which may propose to the last.
        await await Task.WhenAny(proposal.Settled.Task, _over.Task);
    }

    /// <summary>Sends a note to whoever coordinates. It may be lost, and whoever wrote it sends it again until it is agreed on.</summary>
    public void Send(ReadOnlyMemory<byte> note)
    {
        if (Coordinator == rules.Self)
        {
            Propose(note);
        }
        else if (Coordinator is { } other)
        {
            others.Tell(other, new V1.Word { Note = Field.Of(note) });
        }
    }

    /// <summary>Proposes a note that somebody sent; nothing comes of it where another coordinates by now.</summary>
    public void Propose(ReadOnlyMemory<byte> note) => _ = AgreeAsync(new Agreement.Noted(note)).ContinueWith(t => t.Exception, TaskScheduler.Default);

    /// <summary>Runs until it is cancelled. An exception here means that something durable could not be made so: the process must stop.</summary>
    public async Task RunAsync(IAgreementListener listener, CancellationToken stop)
    {
        _listener = listener;
        _listener.Recall(_told);
        _counted = _machine.Counts;
        try
        {
            while (true)
            {
                Take(await NextAsync(stop));
                PublishMembership();
            }
        }
        finally
        {
            LeaveOffice();
            _over.TrySetCanceled(stop);
        }
    }

    /// <summary>The next item. Time in which this process slept over a deadline does not count: neither were the others silent, nor did it lose them. (Raft is safe whatever the clocks do.)</summary>
    private async ValueTask<object> NextAsync(CancellationToken stop)
    {
        var due = _machine.NextDeadline;
        object item = await _inbox.NextAsync(due + _overslept, stop);
        if (item is ConsensusInput.Tick && Now - due is { } late && late > rules.Heartbeat)
        {
            _overslept += late;
        }

        return item;
    }

    /// <summary>Steps the machine; false if the input waits for files.</summary>
    private bool Deliver(object item)
    {
        if (files is not null && item is ConsensusInput.Received { Message: ConsensusMessage.AppendRequest request } received && _machine.Unproven(request) is var entries
            && !files.Has(entries))
        {
            // Handed over once all is here; a message may be late.
            files.Fetch(entries, received.From, () => _inbox.PostAsync(received));
            return false;
        }

        Step(item is Proposal proposal ? Proposed(proposal) : (ConsensusInput)item);
        if (_machine.IsWaitingForFiles && files?.HasLast(_agreed) != false)
        {
            Step(new ConsensusInput.FilesSaved());
        }

        SayWhetherItCounts();

        if (_agreed != _told && _agreed.Last.Index >= _told.Last.Index)
        {
            // Once for all that came together: who catches up needs the last model only.
            _listener.Agreed(_told, _agreed, [.. _rounds]);
            _told = _agreed;
            _rounds.Clear();
        }

        if (_machine.Coordinator is { } coordinator && coordinator != Coordinator)
        {
            _coordinator = coordinator;
            _listener.Follows(coordinator);
        }

        var standing = new MemberStanding(_machine.Coordinator, _machine.Counts, _machine.Committed);
        if (standing != _standing)
        {
            _standing = standing;
        }

        return true;
    }

    private void SayWhetherItCounts()
    {
        if (_machine.Counts && !_counted)
        {
            _counted = true;
            _listener.Counts();
        }
        else if (!_machine.Counts && !_hasSaidToWait && Now > SilentWait)
        {
            _hasSaidToWait = true;
            _listener.WaitsToCount();
        }
    }

    private void Step(ConsensusInput input)
    {
        _machine.Step(input, Now, _effects);
        foreach (var effect in _effects)
        {
            Carry(effect);
        }

        _effects.Clear();
    }

    private ConsensusInput.Propose Proposed(Proposal proposal)
    {
        _proposed.Add(++_lastNumber, proposal);
        return new ConsensusInput.Propose(_lastNumber, proposal.Agreement);
    }

    private void Carry(ConsensusEffect effect)
    {
        switch (effect)
        {
            case ConsensusEffect.Persist m:
                journal.Persist(m.State, m.Log);
                break;
            case ConsensusEffect.SaveSnapshot m:
                journal.Save(m.Snapshot, m.KeepsLaterEntries);
                break;
            case ConsensusEffect.RolledBack m:
                journal.Renumber(m.Disk);
                (_counted, _hasSaidToWait) = (false, true);
                _listener.RolledBack(m);
                break;
            case ConsensusEffect.Send m:
                others.Tell(m.To, ConsensusMessages.ToWire(m.Message));
                break;
            case ConsensusEffect.Apply m:
                Apply(m.Entry);
                break;
            case ConsensusEffect.Restore m:
                _agreed = m.Snapshot;
                _listener.Skipped(m.Snapshot);
                break;
            case ConsensusEffect.SteppedDown:
                LeaveOffice();
                break;
            case ConsensusEffect.ProposalAccepted m:
                _proposed.Remove(m.Number, out var accepted);
                _waiting.Add(m.Position, accepted!);
                break;
            case ConsensusEffect.ProposalRefused m:
                _proposed.Remove(m.Number, out var refused);
                refused!.Settled.TrySetCanceled();
                break;
        }
    }

    private void Apply(LogEntry entry)
    {
        var before = _agreed.Round;
        _agreed = _agreed.With(entry);
        if (_agreed.Round is { } round && round != before && entry.Index > _told.Last.Index)
        {
            _rounds.Add(round);
        }

        if (entry.Agreement is Agreement.Noted noted)
        {
            _listener.Noted(entry.Index, noted.Content);
        }

        if (entry.Agreement is Agreement.RunEnded end)
        {
            // After a restart there may be no majority left to learn it from.
            journal.Commit(entry.Index);
            _listener.Ended(end, _agreed);
        }

        if (_waiting.Remove(entry.Position, out var proposal))
        {
            proposal.Settled.TrySetResult();
        }

        if (entry.Agreement is Agreement.BallotOpened && _machine.Role == ConsensusRole.Coordinator && entry.Ballot == _machine.Ballot)
        {
            _listener.TookOffice(_agreed);
        }
    }

    private void LeaveOffice()
    {
        // First, or the office would take the end of its proposals for a reason to end the process.
        _listener.LeftOffice();
        foreach (var proposal in _waiting.Values)
        {
            proposal.Settled.TrySetCanceled();
        }

        _waiting.Clear();
    }

    private sealed record Proposal(Agreement Agreement)
    {
        public TaskCompletionSource Settled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
