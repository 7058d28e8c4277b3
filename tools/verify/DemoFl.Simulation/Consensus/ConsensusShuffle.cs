using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>
/// Explores random interleavings of consensus in a fully asynchronous model: unbounded message delays, independent clocks and lost disks.
/// R1, R3 and R4 must hold. Races that need three coincidences within one election timeout are common here. Liveness is not checked.
/// </summary>
internal sealed class ConsensusShuffle
{
    private const int Steps = 1500;
    private const int MaxInFlight = 60;

    private readonly SplitMix64 _randomness;
    private readonly Trace _trace;
    private readonly Tally _tally;
    private readonly ConsensusOperators _operators;
    private readonly ConsensusRules[] _rules;
    private readonly ConsensusMachine[] _machines;
    private readonly SavedConsensus[] _disks;
    private readonly bool[] _hasLostDisk;
    private readonly TimeSpan[] _clocks;
    private readonly List<(int From, int To, ConsensusMessage Message)> _inFlight = [];
    private readonly Dictionary<Ballot, DiskId> _winners = [];
    private readonly List<(LogEntry Entry, Ballot In)> _committed = [];
    private readonly int _patience;
    private ImmutableArray<int> _awake;

    public ConsensusShuffle(ulong seed, bool changesMembers, Trace trace, Tally tally)
    {
        _randomness = Randomness.For(seed, "consensus shuffle");
        _trace = trace;
        _tally = tally;
        _patience = _randomness.Pick([10, 25, 60]);
        _operators = new ConsensusOperators(seed, _randomness.Pick([3, 3, changesMembers ? 4 : 5]), changesMembers);
        var nodes = _operators.Nodes;
        int members = _operators.Nodes.Length;
        var limits = new ConsensusLimits(EntriesPerMessage: _randomness.Pick([1, 64]), LogEntries: _randomness.Pick([8, 1000]));
        _rules = [.. nodes.Select(n => _operators.RulesOf(n, limits))];
        _disks = [.. nodes.Select(_ => EmptyDisk())];
        _hasLostDisk = new bool[members];
        _clocks = new TimeSpan[members];
        _machines = [.. Enumerable.Range(0, members).Select(Life)];
        _awake = [.. Enumerable.Range(0, members)];
    }

    /// <exception cref="InvariantException">An invariant was violated.</exception>
    public void Run()
    {
        for (int step = 0; step < Steps; step++)
        {
            if (_randomness.OneIn(_patience))
            {
                // Partition some members for a while, often a majority, which must later reconcile with the rest.
                _awake = [.. _randomness.Draw([.. Enumerable.Range(0, _machines.Length)], 1 + _randomness.Below(_machines.Length))];
                if (_randomness.OneIn(2))
                {
                    _inFlight.Clear();
                }
            }

            Happen(_randomness.Pick(_awake), _randomness.Below(100));
        }
    }

    private void Happen(int member, int what)
    {
        int[] audible = [.. Enumerable.Range(0, _inFlight.Count).Where(i => _awake.Contains(_inFlight[i].To))];
        if (what < 75 && audible.Length > 0)
        {
            int heard = _randomness.Pick(audible);
            var (from, to, message) = _inFlight[heard];
            _inFlight.RemoveAt(heard);
            Step(to, new ConsensusInput.Received(_rules[from].Self, message));
        }
        else if (what < 88)
        {
            _clocks[member] = _machines[member].NextDeadline is { } due && due > _clocks[member] ? due : _clocks[member];
            Step(member, new ConsensusInput.Tick());
        }
        else if (what < 95)
        {
            Step(member, new ConsensusInput.Propose(1, new Agreement.RoundOpened(new Round((ulong)_clocks[member].Ticks + 1))));
        }
        else if (what < 97)
        {
            _machines[member] = Life(member);
        }
        else if (
            Enumerable.Range(0, _machines.Length).Count(m => m == member || (_hasLostDisk[m] && !_machines[m].Counts))
            <= _operators.MostLost
        )
        {
            _trace.Note(_clocks[member], $"{member}", "has lost its disk");
            _disks[member] = EmptyDisk();
            _hasLostDisk[member] = true;
            _machines[member] = Life(member);
        }
    }

    private void Step(int member, ConsensusInput input)
    {
        _trace.Note(_clocks[member], $"{member}", input);
        var effects = new List<ConsensusEffect>();
        _machines[member].Step(input, _clocks[member], effects);
        foreach (var effect in effects)
        {
            _trace.Note(_clocks[member], $"{member}", effect);
            Do(member, effect);
        }

        if (effects.Exists(e => e is ConsensusEffect.BecameCoordinator) && _randomness.OneIn(2))
        {
            // Partition the member with an unreplicated entry. Figure 8 of the Raft paper needs two of these.
            _awake = [.. Enumerable.Range(0, _machines.Length).Where(m => m != member)];
            _inFlight.RemoveAll(w => w.From == member);
        }

        if (_operators.Changes && input is not ConsensusInput.Steer && _machines[member].Role == ConsensusRole.Coordinator)
        {
            if (_randomness.OneIn(40))
            {
                _operators.Publish(_operators.Nodes);
            }

            Step(member, new ConsensusInput.Steer(_operators.AnyVersion(), new(_operators.Nodes)));
        }

        if (_machines[member].IsWaitingForFiles)
        {
            Step(member, new ConsensusInput.FilesSaved());
        }
    }

    private void Do(int member, ConsensusEffect effect)
    {
        switch (effect)
        {
            case ConsensusEffect.Persist m:
                _disks[member].Persist(m.State, m.Log);
                break;
            case ConsensusEffect.SaveSnapshot m:
                _disks[member].Save(m.Snapshot, m.KeepsLaterEntries);
                break;
            case ConsensusEffect.Send m:
                Send(member, Array.FindIndex(_rules, r => r.Self == m.To), m.Message);
                break;
            case ConsensusEffect.RolledBack:
                throw new InvariantException($"R9: {member} reports a rollback that did not happen");
            case ConsensusEffect.BecameCoordinator m:
                Won(member, m.Ballot);
                break;
            case ConsensusEffect.Apply m when m.Entry.Index == _committed.Count + 1:
                _committed.Add((m.Entry, _disks[member].State.Ballot));
                _tally.Count(
                    m.Entry.Agreement switch
                    {
                        Agreement.DiskAdmitted => "disks admitted in any order",
                        Agreement.Reconfigured => "configurations in any order",
                        _ => "agreements in any order",
                    }
                );
                break;
            case ConsensusEffect.Apply m:
                Promise.Require(
                    _committed[(int)m.Entry.Index - 1].Entry == m.Entry,
                    $"R4: {member} applies something else at {m.Entry.Index}"
                );
                break;
        }
    }

    /// <summary>
    /// Queues a message. On overflow the second oldest is dropped, so that the oldest can still arrive at the worst moment.
    /// </summary>
    private void Send(int from, int to, ConsensusMessage message)
    {
        _inFlight.Add((from, to, message));
        if (_inFlight.Count > MaxInFlight)
        {
            _inFlight.RemoveAt(1 + _randomness.Below(MaxInFlight / 2));
        }
    }

    private void Won(int member, Ballot ballot)
    {
        var disk = _disks[member].Progress.Disk;
        Promise.Require(_winners.GetValueOrDefault(ballot, disk) == disk, $"R1: {member} wins ballot {ballot}, which another has won");
        _winners[ballot] = disk;
        _tally.Count("ballots won in any order");
        var absent = _committed.Where(c => c.In < ballot && !Has(_disks[member], c.Entry));
        long lacking = absent.Select(c => c.Entry.Index).FirstOrDefault();
        Promise.Require(lacking == 0, $"R3: {member} won ballot {ballot} without entry {lacking}, which is committed");
    }

    private static bool Has(SavedConsensus disk, LogEntry entry)
    {
        long compacted = disk.Snapshot.Last.Index;
        if (entry.Index <= compacted)
        {
            return true;
        }

        int position = (int)(entry.Index - compacted - 1);
        return entry.Index <= disk.Last && disk.Entries[position].Ballot == entry.Ballot;
    }

    private ConsensusMachine Life(int member) => new(_rules[member], _disks[member].Progress, _randomness.Next(), _clocks[member]);

    private SavedConsensus EmptyDisk() => new(ConsensusProgress.None with { Disk = new DiskId(_randomness.Next() | 1) });
}
