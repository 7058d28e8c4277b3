namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>Leaders are elected by votes at the coordinator: everybody has one, and the most-voted hold the slots (DESIGN section 8).</summary>
public class VotedElectionTests
{
    /// <summary>Nodes 0 to 5, the one with the lowest id first.</summary>
    private static readonly int[] ById = [.. Enumerable.Range(0, 6).OrderBy(i => Some.Node(i).Value)];

    [Fact]
    public void ElectionOpened_ToEveryNode_SaysThatVotesAreWanted()
    {
        var opened = new CoordinatorUnderTest(Some.Rules(leaders: 2, ElectionMode.Voted)).ArriveAll(4).OfType<CoordinatorEffect.Send>().ToArray();
        Assert.Equal([0, 1, 2, 3], opened.Select(s => Some.NumberOf(s.To)));
        Assert.All(opened, s => Assert.Equal(new ServerMessage.ElectionOpened(new Term(1), TimeSpan.FromMilliseconds(500), 2, ByVotes: true), s.Message));
    }

    [Fact]
    public void Voted_ByEverybody_SeatsTheMostVotedFirst()
    {
        var coordinator = Electing(leaders: 2);
        Assert.Empty(coordinator.Vote(0, 0, 3));
        Assert.Empty(coordinator.Vote(1, 2, 3));
        Assert.Empty(coordinator.Vote(2, 2, 3));
        Assert.Equal([3, 2], Winners(coordinator.Vote(3, 3, 1)));
    }

    [Fact]
    public void Voted_AsOftenForSeveral_SeatsTheLowerIds()
    {
        var coordinator = Electing(leaders: 3, nodes: 6);
        Array.ForEach([0, 1, 2, 3, 4], i => coordinator.Vote(i, i));
        Assert.Equal(ById[..3], Winners(coordinator.Vote(5, 5)));
    }

    /// <summary>One more for the higher id would not leave it to the ids.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Voted_TwiceForOne_CountsOnce(bool inOneVote)
    {
        var coordinator = Electing(leaders: 2);
        var (low, high) = (ById.First(i => i < 4), ById.Last(i => i < 4));
        coordinator.Vote(0, inOneVote ? [high, high] : [high]);
        coordinator.Vote(0, high);
        coordinator.Vote(1, high);
        coordinator.Vote(2, low);
        Assert.Equal([low, high], Winners(coordinator.Vote(3, low)));
    }

    [Fact]
    public void Voted_ForMoreThanThereAreSlots_CountsForTheFirstOfThem()
    {
        var coordinator = Electing(leaders: 2);
        Array.ForEach([0, 1, 2], i => coordinator.Vote(i, 2, 3, 0, 1));
        Assert.Equal([.. ById.Where(i => i is 2 or 3)], Winners(coordinator.Vote(3, 2, 3, 0, 1)));
    }

    [Fact]
    public void Voted_ForAnEarlierTerm_IsIgnored()
    {
        var coordinator = Electing(leaders: 1);
        coordinator.PassDeadline();
        Array.ForEach([0, 1, 2, 3], i => Assert.Empty(coordinator.Say(i, new NodeMessage.Voted(new Term(1), [Some.Node(1)]))));
        Array.ForEach([0, 1, 2], i => coordinator.Vote(i, 2));
        Assert.Equal([2], Winners(coordinator.Vote(3, 2)));
    }

    [Fact]
    public void ElectionDeadline_SomeHaveNotVoted_DecidesByTheOthers()
    {
        var coordinator = Electing(leaders: 2);
        coordinator.Vote(0, 1);
        Assert.Empty(coordinator.Vote(1, 1, 0));
        Assert.Equal([1, 0], Winners(coordinator.PassDeadline()));
    }

    [Fact]
    public void ElectionDeadline_TooFewCandidates_OpensTheNextTerm()
    {
        var coordinator = Electing(leaders: 2);
        Array.ForEach([0, 1, 2, 3], i => Assert.Empty(coordinator.Vote(i, 1)));
        var effects = coordinator.PassDeadline();
        Assert.True(effects.Silent<ServerMessage.LeadersAnnounced>());
        Assert.Equal(new Term(2), effects.Says<ServerMessage.ElectionOpened>().Term);
    }

    /// <summary>Others may have heard a node that the coordinator does not hear any more.</summary>
    [Fact]
    public void ElectionDeadline_MostVotedHasNotVotedItself_IsNotSeated()
    {
        var coordinator = Electing(leaders: 1);
        Array.ForEach([0, 1, 2], i => coordinator.Vote(i, i == 0 ? 0 : 3));
        Assert.Equal([0], Winners(coordinator.PassDeadline()));
    }

    [Fact]
    public void Departed_BeforeTheElectionIsOver_TakesItsVoteAlongAndIsNotWaitedFor()
    {
        var coordinator = Electing(leaders: 1, nodes: 5);
        coordinator.Vote(0, 0);
        coordinator.Vote(1, 0);
        coordinator.Vote(2, 2);
        coordinator.Vote(3, 2);
        coordinator.Depart(0);
        Assert.Equal([2], Winners(coordinator.Depart(4)));
    }

    [Fact]
    public void Arrived_BeforeTheElectionIsOver_IsAskedAndWaitedFor()
    {
        var coordinator = Electing(leaders: 1);
        Array.ForEach([0, 1, 2], i => coordinator.Vote(i, 4));
        Assert.True(coordinator.Arrive(4).Says<ServerMessage.ElectionOpened>().ByVotes);
        Assert.Empty(coordinator.Vote(3, 3));
        Assert.Equal([4], Winners(coordinator.Vote(4, 4)));
    }

    /// <summary>Its process may not remember that it has voted.</summary>
    [Fact]
    public void Arrived_Again_VotesAnewAndIsCountedOnce()
    {
        var coordinator = Electing(leaders: 1);
        var (low, high) = (ById.First(i => i < 4), ById.Last(i => i < 4));
        coordinator.Vote(0, high);
        coordinator.Vote(1, high);
        Assert.True(coordinator.Arrive(0, incarnation: 40).Says<ServerMessage.ElectionOpened>().ByVotes);
        coordinator.Vote(0, low);
        coordinator.Vote(2, low);
        Assert.Equal([low], Winners(coordinator.Vote(3, high)));
    }

    /// <summary>Promise P3.</summary>
    [Fact]
    public void Voted_TwoNodesOfOneProcess_FillOneSlot()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules(leaders: 2, ElectionMode.Voted, minimumNodes: 4));
        Array.ForEach([0, 1], i => coordinator.Arrive(i, incarnation: 7));
        Array.ForEach([2, 3], i => coordinator.Arrive(i));
        Array.ForEach([0, 1, 2], i => coordinator.Vote(i, 0, 1));
        Assert.Equal([ById.First(i => i is 0 or 1), 2], Winners(coordinator.Vote(3, 2)));
    }

    [Fact]
    public void Voted_ForANodeThatDoesNotLead_SeatsAnother()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules(leaders: 1, ElectionMode.Voted, minimumNodes: 3));
        coordinator.Arrive(0, canLead: false);
        coordinator.Arrive(1);
        Assert.True(coordinator.Arrive(2).OfType<CoordinatorEffect.Send>().All(s => ((ServerMessage.ElectionOpened)s.Message).Barred == (s.To == Some.Node(0))));
        Array.ForEach([0, 1], i => coordinator.Vote(i, 0));
        Assert.Equal([2], Winners(coordinator.Vote(2, 2)));
    }

    /// <summary>A vote has room for few: where one that cannot win stands, it takes the votes of those that can.</summary>
    [Fact]
    public void ElectionOpened_LeaderThatRefusedARound_IsBarredWhileOthersCanLead()
    {
        var coordinator = Electing(leaders: 2);
        Elect(coordinator, 0, 1);
        var effects = coordinator.Say(1, new NodeMessage.LeaderRefused(coordinator.Spec.Round, "no"));
        Assert.Equal([0, 1], effects.OfType<CoordinatorEffect.Send>().Where(s => s.Message is ServerMessage.ElectionOpened { Barred: true }).Select(s => Some.NumberOf(s.To)));
        Array.ForEach([0, 1, 2], i => coordinator.Vote(i, 1));
        Assert.Equal([0, 3], Winners(coordinator.Vote(3, 3)));
    }

    [Fact]
    public void LeaderLost_InTheMiddleOfARound_OffersItsSlotToTheMostVoted()
    {
        var coordinator = new CoordinatorUnderTest(ReorganisationUnderTest.Rules() with { Election = ElectionMode.Voted });
        coordinator.ArriveAll(6);
        Elect(coordinator, 0, 1, 2);
        coordinator.Arrive(6);

        var opened = coordinator.Depart(1).OfType<CoordinatorEffect.Send>().Where(s => s.Message is ServerMessage.ElectionOpened { Seats: 1, ByVotes: true }).ToArray();
        Assert.Equal([0, 2, 3, 4, 5, 6], opened.Select(s => Some.NumberOf(s.To)));
        Assert.Equal([3, 4, 5], opened.Where(s => s.Message is ServerMessage.ElectionOpened { Barred: false }).Select(s => Some.NumberOf(s.To)));

        Array.ForEach([0, 2, 3, 4, 5], i => Assert.Empty(coordinator.Vote(i, 4)));
        Assert.Equal(Some.Node(4), coordinator.Vote(6, 3).Says<ServerMessage.SlotOffered>().Leaders.Seats[1].Holder);
    }

    [Fact]
    public void LeaderLost_NotEverybodyVotes_OffersItsSlotWhenTheTimeIsUp()
    {
        var coordinator = new CoordinatorUnderTest(ReorganisationUnderTest.Rules() with { Election = ElectionMode.Voted });
        coordinator.ArriveAll(6);
        Elect(coordinator, 0, 1, 2);
        coordinator.Depart(1);
        Assert.Empty(coordinator.Vote(4, 4));
        Assert.Equal(Some.Node(4), coordinator.PassDeadline().Says<ServerMessage.SlotOffered>().Leaders.Seats[1].Holder);
    }

    /// <summary>It is connected still, and to be replaced soon (promise L1).</summary>
    [Fact]
    public void LeaderLost_ForItsSilence_IsNotWaitedFor()
    {
        var care = new LeaderCare(TimeSpan.FromSeconds(1), MissedBeats: 1, Tenure: 0);
        var coordinator = new CoordinatorUnderTest(ReorganisationUnderTest.Rules(care) with { Election = ElectionMode.Voted });
        coordinator.ArriveAll(6);
        Elect(coordinator, 0, 1, 2);
        coordinator.Answer(coordinator.PassDeadline().Beats(), except: 1);
        coordinator.PassDeadline().Says<ServerMessage.Paused>();
        Array.ForEach([0, 2, 3, 4], i => Assert.Empty(coordinator.Vote(i, 4)));
        Assert.Equal(Some.Node(4), coordinator.Vote(5, 4).Says<ServerMessage.SlotOffered>().Leaders.Seats[1].Holder);
    }

    [Fact]
    public void Committed_AsManyRoundsAsTheTenure_HandsTheSlotOnToTheMostVoted()
    {
        var coordinator = new CoordinatorUnderTest(ReorganisationUnderTest.Rules(Some.Care(tenure: 1)) with { Election = ElectionMode.Voted });
        coordinator.ArriveAll(6);
        Elect(coordinator, 0, 1, 2);
        Assert.True(coordinator.CommitOpenRound().Messages<ServerMessage.ElectionOpened>().All(m => m is { Seats: 1, ByVotes: true }));
        Array.ForEach([0, 1, 2, 3, 4], i => coordinator.Vote(i, 5));
        Assert.Equal([5, 1, 2], Winners(coordinator.Vote(5, 5)));
    }

    private static CoordinatorUnderTest Electing(int leaders, int nodes = 4)
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules(leaders, ElectionMode.Voted, minimumNodes: nodes));
        coordinator.ArriveAll(nodes);
        return coordinator;
    }

    /// <summary>These win slots 0, 1 and on, and everybody agrees keys with them: a round is open.</summary>
    private static void Elect(CoordinatorUnderTest coordinator, params int[] leaders)
    {
        int nodes = coordinator.Machine.Nodes.Present;
        Array.ForEach([.. Enumerable.Range(0, nodes)], i => coordinator.Vote(i, leaders[..Math.Max(1, leaders.Length - i)]));
        Assert.Equal(leaders, coordinator.Holders);
        Array.ForEach(leaders, i => coordinator.Offer(i));
        Array.ForEach([.. Enumerable.Range(0, nodes)], i => coordinator.Keyed(i));
    }

    /// <summary>Who is seated, by slot.</summary>
    private static int[] Winners(IEnumerable<CoordinatorEffect> effects) =>
        [.. effects.Says<ServerMessage.LeadersAnnounced>().Leaders.Seats.Select(s => Some.NumberOf(s.Holder))];
}
