namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>Elections of two leaders, in which nodes come forward in the order of their numbers.</summary>
public class CandidacyTests
{
    private static readonly CoordinatorRules Rules = Some.Rules(rounds: 50) with
    {
        Leaders = 2,
        MinimumNodes = 5,
        KMin = 3,
        Fraction = 1,
        Care = new LeaderCare(TimeSpan.FromHours(1), Tenure: 0),
    };

    private readonly SortedSet<int> _present = [];
    private readonly List<CoordinatorEffect> _effects = [];
    private CoordinatorUnderTest _server = new(Rules);

    private IEnumerable<CoordinatorEvent> Events => _effects.OfType<CoordinatorEffect.Report>().Select(report => report.Event);

    private string? Reason => Events.OfType<CoordinatorEvent.WaitingForCandidates>().Last().Reason;

    [Theory]
    [InlineData(ElectionMode.First)]
    [InlineData(ElectionMode.Appointed)]
    internal void Rotation_JobAndOwnerNameCandidates_StaysInTheirIntersection(ElectionMode mode)
    {
        _server = new(Rules with { Election = mode, Candidates = Names(1, 2, 3, 4), Care = Rules.Care with { Tenure = 1 } });
        Start([2, 3, 4], [], [], [], []);
        var leaders = new SortedSet<int>();
        for (int round = 0; round < 8; round++)
        {
            leaders.UnionWith(_server.Holders);
            Commit();
        }

        Assert.Equal([2, 3, 4], leaders);
    }

    [Fact]
    public void Joining_FourTimesTheNodes_AllocatesAboutFourTimesAsMuch()
    {
        Assert.InRange((double)BytesToJoin(2_000) / BytesToJoin(500), 2, 6);

        static long BytesToJoin(int nodes)
        {
            var server = new CoordinatorUnderTest(Rules with { MinimumNodes = nodes });
            long before = GC.GetAllocatedBytesForCurrentThread();
            server.ArriveAll(nodes);
            server.Recommend(0);
            server.Recommend(1);
            server.Offer(0);
            server.Offer(1);
            for (int node = 1; node < nodes; node++)
            {
                server.Keyed(node);
            }

            Assert.Equal((nodes, nodes - 1), server.Machine.Nodes);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Election_JobAndRosterNameCandidates_SeatsThoseOnBothLists()
    {
        _server = new(Rules with { Candidates = Names(0, 3, 4), RosterCandidates = Names(1, 3, 4) });
        Start([], [], [], [], []);
        Assert.Equal([3, 4], _server.Holders);
    }

    [Fact]
    public void Election_LeadersKnowTheNoise_IgnoresOneOwnersListAndSaysWhatToDo()
    {
        _server = new(Rules with { Noise = new NoiseTerms(1 << 20, 50, 0.5, PrivacyUnit.Record), KMin = 5, AuthenticatesNodes = true });
        Start([], [], [], [], [3, 4]);
        Assert.Equal([0, 1], _server.Holders);
        Assert.EndsWith("set candidates in the job to node-03, node-04", Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Replacement_OwnerHasAList_GoesToANodeOnIt()
    {
        Start([3, 4], [], [], [], []);
        _server.Depart(3);
        Assert.Empty(_server.Recommend(1));
        Assert.NotNull(_server.Recommend(4).Says<ServerMessage.SlotOffered>().Leaders.SeatOf(Some.Node(4)));
    }

    [Fact]
    public void Election_ListsConflict_SuitsTheMostOwners()
    {
        Start([1], [3, 4], [3, 4], [], []);
        Assert.Equal([3, 4], _server.Holders);
    }

    [Theory]
    [InlineData(true, 2, 0)]
    [InlineData(true, 3, 3)]
    [InlineData(false, 4, 0)]
    [InlineData(false, 5, 3)]
    public void Election_LeadersHoldTheVectors_FollowsOnlyAListThatEnoughSitesShare(bool authenticated, int owners, int firstLeader)
    {
        _server = new(Rules with { Layout = Layout.Rotating, AuthenticatesNodes = authenticated });
        Start([.. Enumerable.Range(0, 5).Select(node => node < owners ? new[] { 3, 4 } : [])]);
        Assert.Equal([firstLeader, firstLeader + 1], _server.Holders);
    }

    [Fact]
    public void Election_LeadersHoldTheVectors_OneOwnerCannotNarrowTheSharedList()
    {
        _server = new(Rules with { Layout = Layout.Rotating, AuthenticatesNodes = true });
        Start([1, 2, 3, 4], [1, 2, 3, 4], [1, 2, 3, 4], [], [3, 4]);
        Assert.Equal([1, 2], _server.Holders);
    }

    [Fact]
    public void Round_NeedsAnOwnerWhoseLeadersAreAbsent_WaitsUntilOneArrives()
    {
        _server = new(Rules with { KMin = 5 });
        Start([], [], [], [], [7]);
        Assert.Equal((CoordinatorPhase.Awaiting, default(Round)), (_server.Machine.Phase, _server.Machine.Round));
        Assert.Matches("needs node-04.*Start node-07", Reason);

        Join(7);
        Settle();
        Assert.Equal([4, 7], _server.Holders);
        Assert.Equal(new Round(1), _server.Spec.Round);
    }

    [Fact]
    public void Sample_OwnersSitOut_AlwaysHasEnoughOthers()
    {
        _server = new(Rules with { Fraction = 0.6 });
        Start([], [], [], [9], [9]);
        for (int round = 0; round < 5; round++)
        {
            Assert.Equal([0, 1, 2], _server.Parties.Order());
            Commit();
        }
    }

    [Fact]
    public void Election_ListedNodesNeverComeForward_DoesWithoutThatOwner()
    {
        Array.ForEach([0, 1, 2, 3], node => Join(node));
        Join(4, list: [3]);
        for (int election = 0; election < 4; election++)
        {
            Assert.Empty(_server.Recommend(0).Concat(_server.Recommend(1)));
            _server.PassDeadline();
        }

        Settle();
        Assert.Equal([0, 1], _server.Holders);
    }

    [Fact]
    public void NodesWithoutData_NamedByTheJob_LeadAndAreNoParties()
    {
        _server = new(Rules with { MinimumNodes = 3, Candidates = Names(7, 8) });
        Join(7, hasData: false);
        Start([], []);
        Assert.Equal(new CoordinatorEvent.WaitingForNodes(2, 3), Events.Last());
        Join(2);
        Assert.Contains("node-08 are absent", Reason, StringComparison.Ordinal);

        Join(8, hasData: false);
        Settle();
        Assert.Equal([7, 8], _server.Holders);
        Assert.Equal([0, 1, 2], _server.Parties.Order());
    }

    [Fact]
    public void Spares_NotNamed_TakeOnlyTheSlotsThatSitesLeaveAndNeverAll()
    {
        _server = new(Rules with { MinimumNodes = 3 });
        Array.ForEach([0, 1], node => Join(node, hasData: false));
        Array.ForEach([2, 3, 4], node => Join(node, canLead: false));
        Assert.Contains("only spares", Reason, StringComparison.Ordinal);

        Join(5);
        Settle();
        Assert.Equal([0, 5], _server.Holders);

        Join(6);
        Commit();
        Assert.Equal([6, 5], _server.Holders);

        _server.Depart(5);
        Assert.NotNull(_server.Recommend(1).Says<ServerMessage.SlotOffered>().Leaders.SeatOf(Some.Node(1)));
    }

    [Fact]
    public void Gathering_CandidateIsNotAmongTheSites_SaysSo()
    {
        _server = new(Rules with { Sites = [.. Names(0, 1, 2, 3, 4)], Candidates = Names(0, 7) });
        Start([], [], [], [], []);
        Assert.EndsWith("must be in the job's sites", Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Gathering_PartiesMustLeadAndTheRosterNamesOthers_SaysSo()
    {
        var question = new SubjectQuestion(new SubjectTerms("joint", default, 1)) { PartiesLead = true };
        var rules = Rules with { RosterCandidates = Names(7, 8) };
        var machine = new CoordinatorMachine(rules, new CoordinatorProgress(default, default, 0, new NextStep.Ask(question)), entropy: 1);
        for (int node = 0; node < rules.MinimumNodes; node++)
        {
            var arrived = new CoordinatorInput.NodeArrived(Some.Node(node), Names(node)[0], Some.Incarnation(node), true);
            machine.Step(arrived, default, _effects);
        }

        Assert.Contains("only parties may lead", Reason, StringComparison.Ordinal);
    }

    private static ValueList<string> Names(params int[] nodes) => new(nodes.Select(node => $"node-{node:00}"));

    private void Start(params int[][] lists)
    {
        for (int node = 0; node < lists.Length; node++)
        {
            Join(node, list: lists[node]);
        }

        Settle();
    }

    private void Join(int node, bool hasData = true, bool canLead = true, int[]? list = null)
    {
        _present.Add(node);
        var arrived = new CoordinatorInput.NodeArrived(Some.Node(node), Names(node)[0], Some.Incarnation(node), canLead);
        _effects.AddRange(_server.Step(arrived with { HasData = hasData, AcceptedLeaders = Names(list ?? []) }));
    }

    private void Commit()
    {
        _server.CommitOpenRound();
        Settle();
    }

    /// <summary>Completes the open election, if any, and its key agreement.</summary>
    private void Settle()
    {
        _effects.AddRange(_present.SelectMany(node => _server.Recommend(node)));
        if (_server.Machine.Phase == CoordinatorPhase.Keying)
        {
            _effects.AddRange(_server.Holders.SelectMany(_server.Offer));
            _effects.AddRange(_present.SelectMany(_server.Keyed));
        }
    }
}
