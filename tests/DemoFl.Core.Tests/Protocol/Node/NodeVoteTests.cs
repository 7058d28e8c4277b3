namespace DemoFl.Protocol.Tests.Node;

/// <summary>A node's side of an election by votes: it recommends itself to all others and votes for those that it heard first (DESIGN section 8).</summary>
public class NodeVoteTests
{
    private static readonly TimeSpan Window = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LastWord = Window + TimeSpan.FromSeconds(1);

    private readonly NodeUnderTest _node = new();

    [Fact]
    public void ElectionOpened_ByVotes_RecommendsToThePeersAndThenVotesForTheFirst()
    {
        Assert.Empty(_node.Hear(Opened(term: 4, seats: 3)));
        Assert.Empty(Recommended(2, term: 4));

        // It has heard itself when it speaks up, and nobody twice.
        var wait = _node.Machine.NextDeadline!.Value;
        Assert.InRange(wait, TimeSpan.Zero, Window);
        Assert.Equal([new NodeEffect.RecommendToPeers(new Term(4))], _node.Step(new NodeInput.Tick(), wait));
        Assert.Empty(Recommended(2, term: 4));

        var vote = Recommended(1, term: 4).Tells<NodeMessage.Voted>();
        Assert.Equal(new Term(4), vote.Term);
        Assert.Equal([2, 0, 1], vote.Candidates.Select(Some.NumberOf));
    }

    [Fact]
    public void Voted_Once_IsAllOfTheTerm()
    {
        _node.Hear(Opened(term: 4, seats: 1));
        Assert.NotEmpty(Recommended(2, term: 4));
        Assert.Empty(Recommended(1, term: 4));

        // Others may not have heard enough yet.
        Assert.Equal([new NodeEffect.RecommendToPeers(new Term(4))], _node.Step(new NodeInput.Tick(), Window));
        Assert.Null(_node.Machine.NextDeadline);
        Assert.Empty(_node.Step(new NodeInput.Tick(), LastWord));
    }

    /// <summary>Whoever has not heard enough when the last word of the window must have come says whom it has heard, even if that is nobody.</summary>
    [Theory]
    [InlineData]
    [InlineData(3)]
    [InlineData(3, 1)]
    public void Voted_TooFewHeard_ComesWhenTheTimeIsUp(params int[] heard)
    {
        var node = new NodeUnderTest(canLead: false);
        node.Hear(Opened(term: 4, seats: 3));
        Array.ForEach(heard, peer => Assert.Empty(node.Step(new NodeInput.PeerRecommended(Some.Node(peer), new Term(4)))));
        Assert.Equal(LastWord, node.Machine.NextDeadline);
        Assert.Empty(node.Step(new NodeInput.Tick(), LastWord - TimeSpan.FromTicks(1)));
        Assert.Equal(heard, node.Step(new NodeInput.Tick(), LastWord).Tells<NodeMessage.Voted>().Candidates.Select(Some.NumberOf));
    }

    [Fact]
    public void ElectionOpened_NodeThatKeepsItsSlotOrIsBarred_VotesAndDoesNotStand()
    {
        _node.AgreeKeys(Some.Leaders());
        _node.Hear(Opened(term: 2, seats: 1));
        AssertOnlyVotes(_node);

        var barred = new NodeUnderTest();
        barred.Hear(new ServerMessage.ElectionOpened(new Term(2), Window, 3, ByVotes: true, Barred: true));
        AssertOnlyVotes(barred);

        static void AssertOnlyVotes(NodeUnderTest node)
        {
            Assert.Equal(LastWord, node.Machine.NextDeadline);
            Assert.Empty(node.Step(new NodeInput.Tick(), LastWord).Tells<NodeMessage.Voted>().Candidates);
        }
    }

    /// <summary>Nothing keeps the control stream ahead of the mail between nodes.</summary>
    [Fact]
    public void PeerRecommended_BeforeThisNodeKnowsOfTheElection_CountsInItsOrder()
    {
        Assert.Empty(Recommended(3, term: 5));
        Assert.Empty(Recommended(2, term: 4));
        Assert.Empty(Recommended(1, term: 5));
        Assert.Empty(Recommended(4, term: 5));
        Assert.Equal([3, 1], _node.Hear(Opened(term: 5, seats: 2)).Tells<NodeMessage.Voted>().Candidates.Select(Some.NumberOf));
    }

    [Fact]
    public void PeerRecommended_ForAnotherTerm_DoesNotCount()
    {
        _node.Hear(Opened(term: 5, seats: 1));
        Assert.Empty(Recommended(2, term: 4));
        Assert.Empty(Recommended(3, term: 6));
        Assert.Equal([2], Recommended(2, term: 5).Tells<NodeMessage.Voted>().Candidates.Select(Some.NumberOf));
    }

    /// <summary>More than there can be institutions are not kept, and whoever stands again takes no second place.</summary>
    [Fact]
    public void PeerRecommended_ByMoreThanThereAre_IsNotKept()
    {
        for (ulong term = 2; term <= 9; term++)
        {
            Array.ForEach([.. Enumerable.Range(1, 2 * ConsensusRules.MaxMembers)], peer => Assert.Empty(Recommended(peer, term)));
        }

        _node.Hear(Opened(term: 9, seats: 100));
        var kept = _node.Step(new NodeInput.Tick(), LastWord).OfType<NodeEffect.Tell>().Select(t => t.Message).OfType<NodeMessage.Voted>().Single().Candidates;
        Assert.Equal(Enumerable.Range(1, ConsensusRules.MaxMembers), kept.Select(Some.NumberOf));
    }

    [Fact]
    public void LeadersAnnounced_BeforeItHasVoted_EndsItsPart()
    {
        _node.Hear(Opened(term: 4, seats: 1));
        _node.Hear(new ServerMessage.LeadersAnnounced(Some.Leaders(term: 4)));
        Assert.Null(_node.Machine.NextDeadline);
        Assert.Empty(Recommended(2, term: 4));
        Assert.Empty(_node.Step(new NodeInput.Tick(), LastWord));
    }

    [Fact]
    public void Replaced_InAWayThatItRefuses_EndsItsPartAllTheSame()
    {
        var leaders = Some.LeadersOf(1, 2, 3);
        _node.OpenRound(Some.Spec(), leaders);
        _node.Hear(Opened(term: 2, seats: 1));
        _node.Hear(Some.Replacement(leaders, Some.Replaced(leaders, slot: 0, holder: 4)) with { Agreements = [] });
        Assert.Equal(leaders, _node.Machine.Leaders);
        Assert.Empty(_node.Step(new NodeInput.Tick(), LastWord).OfType<NodeEffect.RecommendToPeers>());
        Assert.Empty(Recommended(2, term: 2));
    }

    [Fact]
    public void ElectionOpened_ForTheNextTerm_TakesThePlaceOfTheEarlierOne()
    {
        _node.Hear(Opened(term: 4, seats: 2));
        Recommended(2, term: 4);
        _node.Hear(Opened(term: 5, seats: 2));
        Assert.Empty(Recommended(3, term: 4));
        Assert.Empty(Recommended(3, term: 5));
        var vote = Recommended(1, term: 5).Tells<NodeMessage.Voted>();
        Assert.Equal((new Term(5), 3, 1), (vote.Term, Some.NumberOf(vote.Candidates[0]), Some.NumberOf(vote.Candidates[1])));
    }

    private static ServerMessage.ElectionOpened Opened(ulong term, int seats) => new(new Term(term), Window, seats, ByVotes: true);

    private List<NodeEffect> Recommended(int peer, ulong term) => _node.Step(new NodeInput.PeerRecommended(Some.Node(peer), new Term(term)));
}
