namespace DemoFl.Simulation;

/// <summary>Simulates a ledger in virtual time: first under faults, then healed, when it must make progress.</summary>
internal sealed class LedgerCluster
{
    /// <summary>Counted when a party detects a fork.</summary>
    public const string FoundOut = "two chains found";

    private const int BlocksInPeace = 3;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    /// <summary>The time allowed for proof-of-work chains to converge.</summary>
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(15);

    private readonly ConsensusNetwork _network;
    private readonly ConsensusTroubles _troubles;
    private readonly ILedgerMember[] _members;
    private readonly LedgerHolder[] _honest;

    public LedgerCluster(LedgerScenario scenario, Trace trace)
    {
        Scenario = scenario;
        Trace = trace;
        Promises = new LedgerInvariants(scenario.IsBroken);
        _network = new ConsensusNetwork(scenario.Common, Events, Tally);
        int honest = scenario.Common.Members - scenario.Liars;
        _honest = [.. Enumerable.Range(0, honest).Select(i => new LedgerHolder(this, i))];
        var secret = new SecretChain();
        _members =
        [
            .. _honest,
            .. Enumerable
                .Range(honest, scenario.Liars)
                .Select(i => scenario.IsProofOfWork ? (ILedgerMember)new SecretMiner(this, i, secret) : new ByzantineVoter(this, i)),
        ];
        var rules = scenario.RulesOf(0);
        int mostGone = honest - (scenario.IsProofOfWork ? rules.Majority : rules.Quorum);
        _troubles = new ConsensusTroubles(scenario.Common, Events, Tally, _honest, _network, Math.Max(0, mostGone));
    }

    public static Hash256 Begin { get; } = Hash256.Of("a ledger"u8);

    public LedgerScenario Scenario { get; }

    public Trace Trace { get; }

    public EventQueue Events { get; } = new();

    public Tally Tally { get; } = new();

    public LedgerInvariants Promises { get; }

    /// <summary>Every block that any party has produced.</summary>
    public Dictionary<Hash256, SimulatedBlock> Blocks { get; } = [];

    public bool MayCrash => Scenario.Common.Has(ConsensusFaults.Crashes) && !_troubles.Over;

    /// <summary>Delivers an action to another party, unless the network drops it.</summary>
    public void Send(int from, int to, Action<ILedgerMember> arrive) => _network.Send(from, to, () => arrive(_members[to]));

    public void SendAll(int from, Action<ILedgerMember> arrive)
    {
        for (int to = 0; to < _members.Length; to++)
        {
            if (to != from)
            {
                Send(from, to, arrive);
            }
        }
    }

    /// <exception cref="InvariantException">An invariant was violated.</exception>
    public void Run()
    {
        Array.ForEach(_members, m => m.Start());
        _troubles.Begin();
        long wanted = long.MaxValue;
        while (!IsOver(wanted))
        {
            Events.RunNext();
            if (Scenario.IsBroken && (Tally.Of(FoundOut) > 0 || (!Promises.IsSplit && Events.Now > Scenario.Common.Trouble)))
            {
                return;
            }

            if (_troubles.Over && wanted == long.MaxValue)
            {
                wanted = _honest.Max(h => h.Chain.Count) + BlocksInPeace;
            }

            Promise.Require(
                !Promises.IsSplit || Events.Now < Scenario.Common.Trouble + Quiet,
                $"B6: there are two chains, and nobody has found out in {Quiet.TotalSeconds} s"
            );
            Promise.Require(
                Events.Now < Scenario.Common.Trouble + Patience,
                $"B4: not all have come to block {wanted} in {Patience.TotalSeconds} s without faults"
            );
        }

        Tally.Count("blocks", _honest.Max(h => h.Chain.Count));
        if (Scenario.IsProofOfWork)
        {
            LedgerInvariants.RequireOneChain([.. _honest.Where(h => !h.IsGone).Select(h => h.Chain)]);
        }
    }

    private bool IsOver(long wanted)
    {
        bool mayStillConverge = Scenario.IsProofOfWork && Events.Now < Scenario.Common.Trouble + Quiet;
        if (!_troubles.Over || mayStillConverge)
        {
            return false;
        }

        return Array.TrueForAll(_honest, holder => holder.IsGone || holder.Chain.Count >= wanted);
    }
}
