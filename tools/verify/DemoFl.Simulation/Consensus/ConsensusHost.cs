namespace DemoFl.Simulation;

/// <summary>An institution's process: does what its machine wants, in order, and may die at any point of it.</summary>
internal sealed partial class ConsensusHost : ITroubled
{
    private readonly ConsensusCluster _cluster;
    private readonly SplitMix64 _randomness;
    private readonly Alarm _alarm;
    private readonly HostClock _clock;
    private readonly Queue<Action> _waiting = new();
    private bool _paused;
    private bool _hasLostDisk;

    public ConsensusHost(ConsensusCluster cluster, int number)
    {
        (_cluster, Number) = (cluster, number);
        _randomness = Randomness.For(cluster.Scenario.Seed, $"institution {number}");
        Disk = new ConsensusDisk(_randomness);
        _clock = new HostClock(cluster.Events);
        _alarm = new Alarm(cluster.Events, _clock, () => Take(new ConsensusInput.Tick()));
    }

    public int Number { get; }

    public ConsensusDisk Disk { get; private set; }

    public bool Matters => Machine?.Role == ConsensusRole.Coordinator;

    /// <summary>Down, and never comes back.</summary>
    public bool IsGone { get; private set; }

    public ConsensusModels Models { get; private set; } = new();

    /// <summary>By what its disk says.</summary>
    public bool IsWhole => Disk.Saved.State.Disks?.Of(_cluster.Node(Number)) == Disk.Saved.Disk && !Restores.IsUndetected(Disk);

    /// <summary>No member depends on a spare server before its first admission.</summary>
    bool ITroubled.IsWhole => IsWhole || (!_hasLostDisk && Number >= _cluster.Operators.Founders.Length);

    public ConsensusRestores Restores { get; } = new();

    public bool IsEmptied => _hasLostDisk && !IsWhole;

    /// <summary>Null while the process is down.</summary>
    public ConsensusMachine? Machine { get; private set; }

    /// <summary>The last index applied in this life, and what all up to it comes to.</summary>
    public ConsensusSnapshot Applied { get; private set; } = ConsensusSnapshot.Empty;

    public void Start()
    {
        if (Machine is null && !IsGone)
        {
            var rules = _cluster.Operators.RulesOf(_cluster.Node(Number), _cluster.Scenario.Limits);
            Machine = new ConsensusMachine(rules, Disk.Saved.Progress, _randomness.Next(), _clock.Now);
            Applied = Disk.Saved.Snapshot;
            _alarm.Set(Machine.NextDeadline);
        }
    }

    public void Crash()
    {
        if (Machine is not null)
        {
            _cluster.Tally.Count(ConsensusFaults.Crashes);
            _cluster.Trace.Note(_cluster.Events.Now, $"{Number}", "dies");
            Machine = null;
            _waiting.Clear();
            _alarm.Set(null);
            Disk.Crash();
            Restores.Crash();
            _cluster.Events.After(_randomness.BetweenMs(20, 1000), Start);
        }
    }

    public void LoseDisk()
    {
        Crash();
        _cluster.Trace.Note(_cluster.Events.Now, $"{Number}", "has lost its disk");
        (Disk, Models, _hasLostDisk) = (new ConsensusDisk(_randomness), new ConsensusModels(), true);
    }

    public void RestoreDisk()
    {
        if (!Restores.HasBackup)
        {
            return;
        }

        Crash();
        _cluster.Trace.Note(_cluster.Events.Now, $"{Number}", "is restored from a backup");
        ((Disk, Models), _hasLostDisk) = (Restores.Restore(_randomness), true);
        var restored = Disk;
        _cluster.Events.After(TimeSpan.FromSeconds(2), () =>
        {
            // No witness has spoken, so the operator empties the folder.
            if (Disk == restored && Restores.IsUndetected(Disk))
            {
                LoseDisk();
            }
        });
    }

    public void Vanish()
    {
        _cluster.Tally.Count("gone for good");
        Crash();
        IsGone = true;
    }

    public void Pause() => _paused = true;

    public void Run(double pace)
    {
        _clock.Run(pace);
        _alarm.SetAnew();
    }

    public void Resume()
    {
        _paused = false;
        while (!_paused && _waiting.TryDequeue(out var act))
        {
            act();
        }
    }

    /// <summary>At once, or when a pause is over; never once the process has died.</summary>
    public void WhenAwake(Action act)
    {
        if (Machine is not null && _paused)
        {
            _waiting.Enqueue(act);
        }
        else if (Machine is not null)
        {
            act();
        }
    }

    private void Step(ConsensusInput input)
    {
        _cluster.Trace.Note(_cluster.Events.Now, $"{Number}", input);
        var effects = new List<ConsensusEffect>();
        Machine!.Step(input, _clock.Now, effects);
        WatchRollbacks(input, effects);
        bool dies = _cluster.MayCrash && effects.Count > 0 && _randomness.OneIn(_cluster.Scenario.DeathOdds);
        int done = dies ? _randomness.Below(effects.Count) : effects.Count;
        foreach (var effect in effects.Take(done))
        {
            _cluster.Trace.Note(_cluster.Events.Now, $"{Number}", effect);
            Do(effect);
        }

        if (dies)
        {
            Disk.Write(effects[done]);
            Crash();
        }
        else
        {
            _alarm.Set(Machine.NextDeadline);
        }

        ForgetModels();
        _cluster.Promises.AfterStep();
    }

    private void WatchRollbacks(ConsensusInput input, List<ConsensusEffect> effects)
    {
        if (input is not ConsensusInput.Received received)
        {
            return;
        }

        Restores.See(received);
        bool reports = effects.Exists(e => e is ConsensusEffect.RolledBack);
        if (Restores.IsUndetected(Disk))
        {
            _cluster.Tally.Count(ConsensusFaults.RestoredDisks);
            Promise.Require(reports && !Machine!.Counts, $"R9: {Number} has less than it acknowledged to {received.From}, and counts");
            return;
        }

        Promise.Require(!reports, $"R9: {Number} reports a rollback that did not happen");
        if (_cluster.Scenario.Has(ConsensusFaults.RestoredDisks) && IsWhole && _randomness.OneIn(3))
        {
            Restores.BackUp(Disk, Models);
        }
    }

    /// <summary>After a restart this institution may have to show the model of every round that its disk does not say to be committed.</summary>
    private void ForgetModels()
    {
        if (Applied.Round is { } last && Applied.Last.Index <= Disk.Saved.Committed)
        {
            Models.ForgetBefore(last.Round);
        }
    }

    private void Do(ConsensusEffect effect)
    {
        switch (effect)
        {
            case ConsensusEffect.Persist or ConsensusEffect.SaveSnapshot or ConsensusEffect.RolledBack:
                Disk.Write(effect);
                Disk.Sync();
                _cluster.Promises.OnSaved(this, effect);
                break;
            case ConsensusEffect.Send m:
                _cluster.Promises.OnSend(this, m.To, m.Message);
                _cluster.Deliver(Number, m.To, m.Message);
                break;
            case ConsensusEffect.Apply m:
                Applied = Applied.With(_cluster.Promises.OnApply(this, m));
                break;
            case ConsensusEffect.Restore m:
                _cluster.Promises.OnRestore(m.Snapshot);
                Applied = m.Snapshot;
                break;
            case ConsensusEffect.BecameCoordinator m:
                _cluster.Tally.Count("ballots won");
                _cluster.Promises.OnCoordinator(this, m.Ballot);
                break;
            case ConsensusEffect.Refused m:
                throw new InvariantException($"R6: {Number} refuses what {m.From} sent: {m.Reason}");
        }
    }
}
