using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>Institutions that agree, in virtual time: first with everything going wrong, then healed, when they must go on.</summary>
internal sealed class ConsensusCluster
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);

    private readonly ConsensusHost[] _hosts;
    private readonly ConsensusNetwork _network;
    private readonly ConsensusTroubles _troubles;
    private readonly SplitMix64 _randomness;
    private ulong _proposed;

    public ConsensusCluster(ConsensusScenario scenario, Trace trace)
    {
        (Scenario, Trace) = (scenario, trace);
        _randomness = Randomness.For(scenario.Seed, "consensus proposals");
        Operators = new ConsensusOperators(scenario.Seed, scenario.Members, scenario.Has(ConsensusFaults.MembershipChanges));
        _network = new ConsensusNetwork(scenario, Events, Tally);
        _hosts = [.. Enumerable.Range(0, Nodes.Length).Select(i => new ConsensusHost(this, i))];
        Promises = new ConsensusPromises(_hosts, Operators, Tally);
        _troubles = new ConsensusTroubles(scenario, Events, Tally, _hosts, _network, Operators.MostLost);
    }

    public ConsensusScenario Scenario { get; }

    public Trace Trace { get; }

    public EventQueue Events { get; } = new();

    public Tally Tally { get; } = new();

    public ConsensusPromises Promises { get; }

    public ConsensusOperators Operators { get; }

    public ImmutableArray<NodeId> Nodes => Operators.Nodes;

    public bool MayCrash => Scenario.Has(ConsensusFaults.Crashes) && !_troubles.Over;

    public NodeId Node(int number) => Nodes[number];

    public void Deliver(int from, NodeId to, ConsensusMessage message)
    {
        Tally.Count("messages");
        int receiver = Nodes.IndexOf(to);
        var seen = _hosts[from].Restores.SeenOf(to);
        _network.Send(from, receiver, () => _hosts[receiver].Take(new ConsensusInput.Received(Node(from), message), seen));
    }

    /// <summary>Nothing comes of it when the other is down, cut off, or has no such model.</summary>
    public void AskForModel(int from, NodeId to, Agreement.RoundCommitted round, Action arrived)
    {
        int asked = Nodes.IndexOf(to);
        _network.Send(from, asked, () => _hosts[asked].WhenAwake(() =>
        {
            if (_hosts[asked].Models.Has(round))
            {
                _network.Send(asked, from, () => _hosts[from].WhenAwake(arrived));
            }
        }));
    }

    /// <exception cref="InvariantException">A promise was broken.</exception>
    public void Run()
    {
        var first = Randomness.For(Scenario.Seed, "first start");
        Array.ForEach(_hosts, h => Events.After(first.UpTo(Scenario.Trouble / 4), h.Start));
        _troubles.Begin();
        Propose();
        if (Operators.Changes)
        {
            Publish();
            Steer();
        }

        ulong proposedInTrouble = ulong.MaxValue;
        while (!HaveAllApplied(proposedInTrouble))
        {
            Events.RunNext();
            if (_troubles.Over && proposedInTrouble == ulong.MaxValue)
            {
                proposedInTrouble = _proposed;
                if (Operators.Changes)
                {
                    // The last list replaces any member that is gone for good.
                    Operators.Publish([.. _hosts.Where(h => !h.IsGone).Select(h => Node(h.Number))]);
                }
            }

            Promise.Require(Events.Now < Scenario.Trouble + Patience, $"R7: nothing is agreed by all in {Patience.TotalSeconds} s without faults");
        }

        Tally.Count("agreements", Promises.Committed.Count);
    }

    private bool HaveAllApplied(ulong more) =>
        _troubles.Over && Operators.Newest.Members.Select(m => _hosts[Nodes.IndexOf(m)])
            .All(h => h.IsGone || (h.Applied.Round?.Round.Value > more && (!Operators.Changes || HasNewestMembers(h))));

    private bool HasNewestMembers(ConsensusHost host) =>
        host.Applied.Configuration is { } applied && applied.Target == Operators.Newest
        && applied.Voters.ToHashSet().SetEquals(applied.Target.Members);

    private void Publish()
    {
        if (!_troubles.Over)
        {
            Operators.Publish(Nodes);
            Events.After(_randomness.BetweenMs(100, 2000), Publish);
        }
    }

    private void Steer()
    {
        foreach (var host in _hosts.Where(h => h.Matters))
        {
            host.Steer(Operators.AnyVersion());
        }

        Events.After(_randomness.BetweenMs(5, 120), Steer);
    }

    /// <summary>To whoever it may be, and mostly to one that believes to coordinate.</summary>
    private void Propose()
    {
        var believers = Array.FindAll(_hosts, h => h.Machine?.Role == ConsensusRole.Coordinator);
        var host = _randomness.Pick(believers.Length == 0 || _randomness.OneIn(8) ? _hosts : believers);
        ulong number = ++_proposed;
        Agreement agreement = _randomness.Below(8) switch
        {
            0 => new Agreement.TermOpened(new Term(number)),
            1 => new Agreement.LeadersSeated(new LeaderSet(new RunId(1), new Term(number), [])),
            2 => new Agreement.RoundOpened(new Round(number)),
            _ => new Agreement.RoundCommitted(new Round(number), default, new RoundResult(
                Hash256.Of(BitConverter.GetBytes(number)), null, 3, new RoundTotals(0, 0, 0, 0, 0), 1, 0, null)),
        };
        host.Take(new ConsensusInput.Propose((long)number, agreement));
        Events.After(_randomness.BetweenMs(5, 120), Propose);
    }
}
