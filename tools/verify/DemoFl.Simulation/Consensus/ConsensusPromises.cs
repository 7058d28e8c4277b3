namespace DemoFl.Simulation;

/// <summary>
/// What Raft promises (figure 3), checked with everybody's eyes after every step. R1: at most one winner of a ballot. R2: logs that have the same position are
/// the same up to it. R3: a coordinator has all that was committed in earlier ballots. R4: everybody applies the same in the same order. R5: what is committed stays on the
/// disks of a majority, but for those that were lost. R6: what is said is saved. R7 (of the cluster): once faults stop, it goes on. R8: whoever is elected gets the model that was committed
/// last from somebody in any majority. Majorities are those of the last committed configuration.
/// </summary>
internal sealed class ConsensusPromises(IReadOnlyList<ConsensusHost> hosts, ConsensusOperators operators, Tally tally)
{
    private readonly Dictionary<Ballot, int> _winners = [];
    private readonly Dictionary<(DiskId Voter, Ballot Ballot), NodeId> _votes = [];
    private readonly Dictionary<LogPosition, (LogPosition Previous, Agreement Agreement)> _written = [];
    private readonly List<LogEntry> _committed = [];
    private readonly List<Ballot> _committedIn = [];
    private readonly List<ConsensusSnapshot> _state = [ConsensusSnapshot.Empty];
    private ConsensusHost[] _voters = [.. hosts.Take(operators.Founders.Length)];

    private int Majority => (_voters.Length / 2) + 1;

    /// <summary>What is agreed, in order.</summary>
    public IReadOnlyList<LogEntry> Committed => _committed;

    public void OnCoordinator(ConsensusHost host, Ballot ballot)
    {
        _winners.TryAdd(ballot, host.Number);
        Promise.Require(_winners[ballot] == host.Number, $"R1: {_winners[ballot]} and {host.Number} both won ballot {ballot}");
        for (long index = host.Disk.Saved.Snapshot.Last.Index + 1; index <= _committed.Count; index++)
        {
            // Who wins late, after a pause, need not have what was committed in later ballots meanwhile.
            Promise.Require(_committedIn[(int)index - 1] >= ballot || Holds(host, index), $"R3: {host.Number} won ballot {ballot} without entry {index}, which is committed");
        }
    }

    /// <summary>By induction: the same entry, behind the same entry.</summary>
    public void OnSaved(ConsensusHost host, ConsensusEffect effect)
    {
        foreach (var entry in (effect as ConsensusEffect.Persist)?.Log?.Appended ?? [])
        {
            var previous = entry.Index == host.Disk.Saved.Snapshot.Last.Index + 1 ? host.Disk.Saved.Snapshot.Last : host.Disk.At(entry.Index - 1)!.Position;
            _written.TryAdd(entry.Position, (previous, entry.Agreement));
            var (before, agreement) = _written[entry.Position];
            Promise.Require(
                before == previous && ReferenceEquals(agreement, entry.Agreement), $"R2: {host.Number} has something else at {entry.Index} of ballot {entry.Ballot}");
        }
    }

    public void OnSend(ConsensusHost host, NodeId to, ConsensusMessage message)
    {
        var state = host.Disk.Saved.State;
        bool asks = message is ConsensusMessage.PreVoteRequest or ConsensusMessage.PreVoteReply;
        Promise.Require(asks || message.Ballot <= state.Ballot, $"R6: {host.Number} speaks of ballot {message.Ballot} and has saved {state.Ballot}");
        switch (message)
        {
            case ConsensusMessage.VoteReply { Granted: true } m:
                OnVote(host, m.Ballot, to);
                break;
            case ConsensusMessage.TimeoutNow:
                tally.Count("handovers");
                break;
            case ConsensusMessage.VoteRequest m:
                OnVote(host, m.Ballot, state.Vote ?? to);
                break;
            case ConsensusMessage.AppendReply { Matches: true } m:
                Promise.Require(m.Index <= host.Disk.Saved.Last, $"R6: {host.Number} acknowledges {m.Index} and has saved {host.Disk.Saved.Last}");
                break;
        }
    }

    /// <summary>The entry that was applied.</summary>
    public LogEntry OnApply(ConsensusHost host, ConsensusEffect.Apply applied)
    {
        var entry = applied.Entry;
        Promise.Require(entry.Index == host.Applied.Last.Index + 1, $"R4: {host.Number} applies {entry.Index} after {host.Applied.Last.Index}");
        if (entry.Index == _committed.Count + 1)
        {
            Promise.Require(ReferenceEquals(host.Disk.At(entry.Index), entry), $"R6: {host.Number} applies {entry.Index} without having saved it");
            _committed.Add(entry);
            _committedIn.Add(host.Disk.Saved.State.Ballot);
            if (entry.Agreement is Agreement.Reconfigured { Configuration: var next })
            {
                operators.RequireSuccessor(_state[^1].Configuration, next);
                tally.Count((next.Voters.Count - _voters.Length) switch { > 0 => "voters added", < 0 => "voters removed", _ => "lists" });
                _voters = [.. next.Voters.Select(v => hosts[operators.Nodes.IndexOf(v)])];
            }

            _state.Add(_state[^1].With(entry));
            AfterStep();
        }

        var agreed = _committed[(int)entry.Index - 1];
        Promise.Require(agreed == entry, $"R4: {host.Number} applies something else at {entry.Index}");
        return agreed;
    }

    public void OnRestore(ConsensusSnapshot snapshot)
    {
        bool committed = snapshot.Last.Index <= _committed.Count;
        Promise.Require(committed && snapshot == _state[(int)snapshot.Last.Index], $"R4: the snapshot up to {snapshot.Last.Index} is not what was agreed");
    }

    /// <summary>The last entry will do: who has it has all before it, or R2 is broken.</summary>
    public void AfterStep()
    {
        if (_committed.Count > 0)
        {
            // A majority of the next configuration may have committed it. That meets every majority of this one, but need not be one.
            int holders = _voters.Count(h => h.IsEmptied || Holds(h, _committed.Count));
            int needed = operators.Changes ? _voters.Length - Majority + 1 : Majority;
            Promise.Require(holders >= needed, $"R5: entry {_committed.Count} is committed and on {holders} of {_voters.Length} disks");
        }

        if (_state[^1].Round is { } last)
        {
            int lacking = _voters.Count(h => !h.IsEmptied && !h.Models.Has(last));
            Promise.Require(
                lacking < Majority, $"R8: {lacking} of {_voters.Length} lack the model of round {last.Round}, which is committed");
        }
    }

    private bool Holds(ConsensusHost host, long index) =>
        host.Disk.Saved.Snapshot.Last.Index >= index || host.Disk.At(index)?.Ballot == _committed[(int)index - 1].Ballot;

    private void OnVote(ConsensusHost host, Ballot ballot, NodeId candidate)
    {
        Promise.Require(host.Disk.Saved.State.Ballot == ballot && host.Disk.Saved.State.Vote is not null, $"R6: {host.Number} votes in ballot {ballot} and has not saved it");
        var voted = host.Disk.Saved.State.Vote!.Value;
        var voter = host.Disk.Saved.Progress.Disk;
        _votes.TryAdd((voter, ballot), voted);
        Promise.Require(_votes[(voter, ballot)] == voted, $"R1: {host.Number} voted twice in ballot {ballot}");
        Promise.Require(candidate == voted, $"R6: {host.Number} votes for {candidate} in ballot {ballot} and has saved {voted}");
    }
}
