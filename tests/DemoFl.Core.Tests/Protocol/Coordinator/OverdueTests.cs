namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>The coordinator names the nodes that keep a term from opening, and no others.</summary>
public sealed class OverdueTests
{
    private readonly CoordinatorUnderTest _coordinator = new(Some.Rules(leaders: 3, minimumNodes: 4, kMin: 4));

    public OverdueTests()
    {
        _coordinator.ArriveAll(3);
        _coordinator.Arrive(3, canLead: false);
        _coordinator.Recommend(0);
        _coordinator.Recommend(1);
    }

    [Fact]
    public void Election_WithoutANeededCandidate_NamesItAndNotANodeThatCannotLead() => AssertOverdue(2);

    [Fact]
    public void Keys_WithoutALeadersOffer_NameOnlyThatLeader()
    {
        _coordinator.Recommend(2);
        _coordinator.Offer(0);
        _coordinator.Offer(2);

        AssertOverdue(1);
    }

    [Fact]
    public void Keys_WithoutANeededParty_NameThatParty()
    {
        _coordinator.Recommend(2);
        int[] leaders = [0, 1, 2];
        Array.ForEach(leaders, leader => _coordinator.Offer(leader));
        Array.ForEach(leaders, leader => _coordinator.Keyed(leader));

        AssertOverdue(3);
    }

    private void AssertOverdue(int node)
    {
        _coordinator.PassDeadline();

        Assert.Equal(Some.Node(node), Assert.Single(_coordinator.Machine.WaitAt(_coordinator.Now).Overdue));
    }
}
