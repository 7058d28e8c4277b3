namespace DemoFl.Protocol.Tests;

/// <summary>A Raft cluster with instant delivery and simulated disks. A member that is down gets no messages or ticks.</summary>
internal sealed class Alliance
{
    private readonly ConsensusRules[] _rules;
    private readonly ConsensusMachine?[] _machines;
    private readonly SavedConsensus[] _disks;
    private readonly Queue<(int From, NodeId To, ConsensusMessage Message)> _words = new();
    private readonly List<long>[] _applied;
    private ulong _lives;

    /// <param name="members">The member count; all start down.</param>
    /// <param name="beginsWithMajority">Whether a majority may bootstrap the cluster.</param>
    /// <param name="onlyJoins">Whether the members know of an existing cluster.</param>
    public Alliance(int members, bool beginsWithMajority = false, bool onlyJoins = false)
    {
        var nodes = Enumerable.Range(0, members).Select(Some.Node).ToArray();
        _rules =
        [
            .. nodes.Select(n => new ConsensusRules(n, [.. nodes], InstitutionUnderTest.Patience, InstitutionUnderTest.Heartbeat)
            {
                BeginsWithMajority = beginsWithMajority,
                OnlyJoins = onlyJoins,
            }),
        ];
        _machines = new ConsensusMachine?[members];
        _applied = [.. nodes.Select(_ => new List<long>())];
        _disks = [.. nodes.Select(_ => EmptyDisk())];
    }

    public TimeSpan Now { get; private set; }

    public List<ConsensusEffect.RolledBack> Rollbacks { get; } = [];

    /// <summary>Whether the files that log entries refer to are available immediately.</summary>
    public bool HasFiles { get; set; } = true;

    /// <summary>The member that considers itself coordinator.</summary>
    public int? Coordinator => Array.FindIndex(_machines, m => m?.Role == ConsensusRole.Coordinator) is >= 0 and var found ? found : null;

    /// <summary>A running member's state machine.</summary>
    public ConsensusMachine this[int member] => _machines[member]!;

    /// <summary>The indexes that a member has applied since it started.</summary>
    public IReadOnlyList<long> Applied(int member) => _applied[member];

    /// <summary>Starts or restarts members with their existing disks.</summary>
    public Alliance With(params int[] members)
    {
        foreach (int member in members)
        {
            _machines[member] = new ConsensusMachine(_rules[member], _disks[member].Progress, ++_lives, Now);
            _applied[member].Clear();
        }

        return this;
    }

    public Alliance Without(params int[] members)
    {
        Array.ForEach(members, m => _machines[m] = null);
        return this;
    }

    /// <summary>Restarts a member with an empty disk.</summary>
    public Alliance Emptied(int member)
    {
        _disks[member] = EmptyDisk();
        return With(member);
    }

    public ConsensusProgress Backup(int member) => _disks[member].Progress;

    /// <summary>Restarts a member with a copy of a disk.</summary>
    public Alliance Restored(int member, ConsensusProgress backup)
    {
        _disks[member] = new SavedConsensus(backup);
        return With(member);
    }

    /// <summary>Advances time.</summary>
    public Alliance After(double seconds)
    {
        var end = Now + TimeSpan.FromSeconds(seconds);
        while (_machines.Where(m => m?.NextDeadline <= end).MinBy(m => m!.NextDeadline) is { } next)
        {
            Now = next.NextDeadline > Now ? next.NextDeadline!.Value : Now;
            Step(Array.IndexOf(_machines, next), new ConsensusInput.Tick());
        }

        Now = end;
        return this;
    }

    /// <summary>Proposes an entry at the coordinator and returns its index.</summary>
    public long Propose(Agreement agreement)
    {
        int coordinator = Coordinator!.Value;
        Step(coordinator, new ConsensusInput.Propose(1, agreement));
        return _machines[coordinator]!.Last.Index;
    }

    public void Step(int member, ConsensusInput input)
    {
        DoAndSave(member, input);
        while (_words.TryDequeue(out var word))
        {
            int to = Array.FindIndex(_rules, r => r.Self == word.To);
            if (_machines[to] is not null && _machines[word.From] is not null)
            {
                DoAndSave(to, new ConsensusInput.Received(_rules[word.From].Self, word.Message));
            }
        }
    }

    private void Do(int member, ConsensusInput input)
    {
        var effects = new List<ConsensusEffect>();
        _machines[member]!.Step(input, Now, effects);
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case ConsensusEffect.Persist m:
                    _disks[member].Persist(m.State, m.Log);
                    break;
                case ConsensusEffect.SaveSnapshot m:
                    _disks[member].Save(m.Snapshot, m.KeepsLaterEntries);
                    break;
                case ConsensusEffect.RolledBack m:
                    _disks[member].Disk = m.Disk;
                    Rollbacks.Add(m);
                    break;
                case ConsensusEffect.Send m:
                    _words.Enqueue((member, m.To, m.Message));
                    break;
                case ConsensusEffect.Apply m:
                    _applied[member].Add(m.Entry.Index);
                    break;
                case ConsensusEffect.Refused m:
                    Assert.Fail($"{member} refuses a word of {m.From}: {m.Reason}");
                    break;
            }
        }
    }

    private void DoAndSave(int member, ConsensusInput input)
    {
        Do(member, input);
        if (HasFiles && _machines[member]!.IsWaitingForFiles)
        {
            Do(member, new ConsensusInput.FilesSaved());
        }
    }

    private SavedConsensus EmptyDisk() => new(ConsensusProgress.None with { Disk = new DiskId(++_lives) });
}
