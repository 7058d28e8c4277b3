namespace DemoFl.Simulation;

/// <summary>A process that troubles can strike.</summary>
internal interface ITroubled
{
    int Number { get; }

    /// <summary>Whether its loss hurts most now.</summary>
    bool Matters { get; }

    void Start();

    void Crash();

    /// <summary>Goes down for good.</summary>
    void Vanish();

    /// <summary>Whether the others can do with what it has, if one of them is gone.</summary>
    bool IsWhole => true;

    /// <summary>It lost its disk, and has not made up for it.</summary>
    bool IsEmptied => false;

    /// <summary>Its clock is so much faster than time.</summary>
    void Run(double pace)
    {
    }

    /// <summary>Comes back with an empty disk.</summary>
    void LoseDisk() => throw new NotSupportedException("This one keeps its disk.");

    /// <summary>Comes back with an older copy of its disk, if there is one.</summary>
    void RestoreDisk() => throw new NotSupportedException("This one keeps its disk.");

    void Pause();

    void Resume();
}

/// <summary>Deaths, cuts and pauses, one after another, until all is healed.</summary>
/// <param name="scenario">Which of them there are.</param>
/// <param name="events">The time.</param>
/// <param name="tally">Counts them.</param>
/// <param name="hosts">Whom they strike.</param>
/// <param name="network">Between them.</param>
/// <param name="mostGone">So many may be gone for good in the end.</param>
internal sealed class ConsensusTroubles(
    ConsensusScenario scenario, EventQueue events, Tally tally, IReadOnlyList<ITroubled> hosts, ConsensusNetwork network, int mostGone)
{
    private static readonly ConsensusFaults[] Kinds =
    [
        ConsensusFaults.Cuts, ConsensusFaults.Crashes, ConsensusFaults.Pauses, ConsensusFaults.LostDisks, ConsensusFaults.WildClocks,

        // Thrice, because many restores find no backup or no witness.
        ConsensusFaults.RestoredDisks, ConsensusFaults.RestoredDisks, ConsensusFaults.RestoredDisks,
    ];

    private static readonly double[] Paces = [0.02, 0.1, 1, 1, 5, 20];

    private readonly SplitMix64 _randomness = Randomness.For(scenario.Seed, "consensus troubles");

    /// <summary>Nothing goes wrong any more.</summary>
    public bool Over { get; private set; }

    public void Begin()
    {
        events.At(scenario.Trouble, Heal);
        Next();
    }

    private void Next() => events.After(_randomness.UpTo(scenario.LongestPeace), () =>
    {
        if (!Over)
        {
            Strike();
            Next();
        }
    });

    /// <summary>All but some that may be gone for good: the others go on without them.</summary>
    private void Heal()
    {
        Over = true;
        network.Heal();
        int gone = scenario.Has(ConsensusFaults.Crashes) ? _randomness.Below(Math.Max(0, mostGone - hosts.Count(h => !h.IsWhole)) + 1) : 0;
        Array.ForEach(_randomness.Draw(hosts, gone), h => h.Vanish());
        foreach (var host in hosts)
        {
            host.Start();
            host.Resume();
            host.Run(pace: 1);
        }
    }

    private void Strike()
    {
        var kinds = Array.FindAll(Kinds, scenario.Has);
        if (kinds.Length == 0)
        {
            return;
        }

        switch (_randomness.Pick(kinds))
        {
            case ConsensusFaults.Crashes when _randomness.OneIn(8):
                foreach (var host in hosts)
                {
                    host.Crash();
                }

                break;
            case ConsensusFaults.Crashes:
                Victim().Crash();
                break;
            case ConsensusFaults.Pauses:
                var victim = Victim();
                tally.Count(ConsensusFaults.Pauses);
                victim.Pause();
                events.After(_randomness.BetweenMs(50, 2000), victim.Resume);
                break;
            case ConsensusFaults.LostDisks:
                LoseDiskOf(Victim());
                break;
            case ConsensusFaults.RestoredDisks:
                if (Victim() is var restored && MayForget(restored))
                {
                    restored.RestoreDisk();
                }

                break;
            case ConsensusFaults.WildClocks:
                tally.Count(ConsensusFaults.WildClocks);
                Victim().Run(_randomness.Pick(Paces));
                break;
            default:
                Cut();
                break;
        }
    }

    /// <summary>Unless too many have lost theirs: what was agreed may then be nowhere any more.</summary>
    private void LoseDiskOf(ITroubled loser)
    {
        if (MayForget(loser))
        {
            tally.Count(ConsensusFaults.LostDisks);
            loser.LoseDisk();
        }
    }

    private bool MayForget(ITroubled loser) => !Over && hosts.Count(h => h == loser || h.IsEmptied) <= mostGone;

    /// <summary>Often the one that matters most.</summary>
    private ITroubled Victim() =>
        _randomness.OneIn(2) && hosts.FirstOrDefault(h => h.Matters) is { } coordinator
            ? coordinator
            : _randomness.Pick(hosts);

    /// <summary>Some from the rest: there, back, or both ways.</summary>
    private void Cut()
    {
        var until = events.Now + _randomness.BetweenMs(100, 2500);
        var away = _randomness.Draw([.. Enumerable.Range(0, hosts.Count)], _randomness.Below(hosts.Count)).Append(Victim().Number).ToHashSet();
        int ways = _randomness.Below(4);
        for (int from = 0; from < hosts.Count; from++)
        {
            for (int to = 0; to < hosts.Count; to++)
            {
                bool leaves = away.Contains(from) && !away.Contains(to);
                bool returns = !away.Contains(from) && away.Contains(to);
                if ((leaves && ways != 1) || (returns && ways != 2))
                {
                    network.Cut(from, to, until);
                }
            }
        }
    }
}
