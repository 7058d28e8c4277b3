using DemoFl.Relay.Pages;

namespace DemoFl.Relay.Tests.Pages;

public sealed class NodesViewTests
{
    [Fact]
    public void Nodes_WhenSomebodyLooks_StandAsTheCoordinatorHasThem()
    {
        var watched = Watched.InRound();
        watched.Standings[2] = new NodeStanding(Keyed: true, new Slot(2), NodePart.Out, "k-min is too low", Awaited: true, Silent: true);
        watched.Look(new RoundStanding(0, 0, null));
        Assert.Equal(new NodeRow(watched.Node(2).Id, "n-2", true, true, 2, NodePart.Out, "k-min is too low", true, true), watched.Node(2));
        Assert.Equal([0, 1, 2, null], Enumerable.Range(0, 4).Select(n => watched.Node(n).Slot));
    }

    [Fact]
    public void Part_BetweenTwoRounds_StaysAsItWas()
    {
        var watched = Watched.InRound();
        watched.Look(new RoundStanding(0, 0, null));
        watched.Standings[2] = watched.Standings[2] with { Part = NodePart.Idle, Keyed = false };
        watched.Look();
        Assert.Equal((NodePart.Training, false), (watched.Node(2).Part, watched.Node(2).Keyed));
    }

    [Fact]
    public void Departed_ByAnEarlierConnection_IsThereStill()
    {
        var watched = Watched.InRound();
        watched.Arrive(3, connection: 2);
        watched.Depart(3, connection: 1);
        Assert.True(watched.Node(3).Present);
        watched.Depart(3, connection: 2);
        Assert.False(watched.Node(3).Present);
    }

    /// <summary>The operator needs the reason that the owner sees, but the coordinator only observes a disconnect.</summary>
    [Fact]
    public void Node_ThatTheServerEvicted_SaysWhyUntilItIsBack()
    {
        var watched = Watched.InRound();
        watched.View.SendAway(Some.Node(3), "n-3", RejectionCause.Removed, "an operator has removed it");
        watched.Depart(3);
        watched.Standings[3] = watched.Standings[3] with { Part = NodePart.Out, Why = "left", Cause = OutCause.Left };
        watched.Look(new RoundStanding(0, 0, null));
        Assert.Equal(("Removed", "an operator has removed it"), (watched.Node(3).Cause, watched.Node(3).Why));

        watched.Arrive(3, connection: 2);
        watched.Look(new RoundStanding(0, 0, null));
        Assert.Equal(("Left", "left"), (watched.Node(3).Cause, watched.Node(3).Why));
    }

    /// <summary>Anyone can attempt to join under any name.</summary>
    [Fact]
    public void Strangers_MoreThanAreShown_LeaveThePageToTheOthers()
    {
        var watched = Watched.InRound();
        for (int stranger = 10; stranger < 10 + (2 * NodesView.MaxStrangers); stranger++)
        {
            watched.View.SendAway(Some.Node(stranger), "dora", RejectionCause.Refused, "'dora' is not in the roster.");
        }

        Assert.Equal(4 + NodesView.MaxStrangers, watched.Nodes.Count);
        Assert.Equal(0, watched.View.Forgotten);
    }

    [Fact]
    public void Node_OfAReleaseThatCannotTakePart_IsThereWithTheReason()
    {
        var watched = Watched.InRound();
        watched.Happens(new CoordinatorEvent.TurnedAway(Some.Node(7), "n-7", "the run needs the built-in trainer"));
        watched.Look();
        Assert.Equal(
            (false, "Outdated", "the run needs the built-in trainer"),
            (watched.Node(7).Present, watched.Node(7).Cause, watched.Node(7).Why)
        );
    }

    [Fact]
    public void Departed_MoreThanAreKept_ForgetsTheOldestAndHasEverybodyToldAnew()
    {
        var watched = new Watched();
        for (int node = 0; node <= NodesView.MaxGone; node++)
        {
            watched.Arrive(node);
            watched.Depart(node);
        }

        Assert.Equal((NodesView.MaxGone, 1), (watched.Nodes.Count, watched.View.Forgotten));
        Assert.DoesNotContain(watched.Nodes, n => n.Name == "n-0");
    }
}
