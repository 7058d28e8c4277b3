namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>The view for web pages and the audit log matches the coordinator's state.</summary>
public sealed class CoordinatorViewTests
{
    [Fact]
    public void Nodes_InARound_HaveKeysSlotsAndParts()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules());
        coordinator.ToUploading(nodes: 4);
        coordinator.Upload(2);
        var nodes = Look(coordinator, 4);
        Assert.All(nodes, n => Assert.True(n.Keyed));
        Assert.Equal(
            coordinator.Holders,
            nodes.Select((n, i) => (n, i)).Where(n => n.n.Slot is not null).OrderBy(n => n.n.Slot!.Value.Index).Select(n => n.i)
        );
        Assert.Equal([NodePart.Training, NodePart.Training, NodePart.In, NodePart.Training], nodes.Select(n => n.Part));
        Assert.Equal(1, coordinator.Machine.View.Round!.In);
    }

    [Fact]
    public void Node_OutsideOfEverything_IsIdle() =>
        Assert.Equal(
            new NodeStanding(false, null, NodePart.Idle, null, false, false),
            new CoordinatorUnderTest(Some.Rules()).Machine.View.Of(Some.Node(9))
        );

    [Fact]
    public void Party_ThatSitsOut_SaysWhy()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules());
        coordinator.ToUploading(nodes: 6);
        coordinator.Say(5, new NodeMessage.Declined(coordinator.Spec.Round, "k-min is too low"));
        coordinator.Depart(4);
        coordinator.Arrive(3, incarnation: 33);
        Assert.Equal(
            [(NodePart.Out, "joined again"), (NodePart.Out, "left"), (NodePart.Out, "k-min is too low")],
            Look(coordinator, 6).Skip(3).Select(n => (n.Part, n.Why!))
        );
        Assert.False(coordinator.Machine.View.Of(Some.Node(3)).Keyed);
    }

    [Fact]
    public void Party_WhoseVectorIsNotThereAtTheDeadline_IsLate()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules());
        coordinator.ToUploading(nodes: 5);
        foreach (int party in new[] { 0, 1, 2, 3 })
        {
            coordinator.Upload(party);
        }

        Assert.Equal(NodePart.Training, Look(coordinator, 5)[4].Part);
        coordinator.PassDeadline();
        Assert.Equal((NodePart.Out, OutCause.Late), (Look(coordinator, 5)[4].Part, Look(coordinator, 5)[4].Cause));
        Assert.All(Look(coordinator, 4), n => Assert.Equal(NodePart.In, n.Part));
    }

    [Fact]
    public void Party_WhoseMasksALeaderLacks_IsNotInTheSum()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules());
        coordinator.ToIntersecting();
        int[] held = [.. coordinator.Parties.SkipLast(1)];
        foreach (int holder in coordinator.Holders)
        {
            coordinator.Hold(holder, held);
        }

        int left = coordinator.Parties.Except(held).Single();
        var nodes = Look(coordinator, 4);
        Assert.Equal((NodePart.Out, OutCause.Unheld), (nodes[left].Part, nodes[left].Cause));
        Assert.All(held, party => Assert.Equal((NodePart.In, null), (nodes[party].Part, nodes[party].Cause)));
    }

    [Fact]
    public void Leader_ThatIsLost_LeavesItsSlotVacantUntilItIsFilled()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules(care: Some.Care()));
        coordinator.ToUploading(nodes: 4);
        int lost = coordinator.Holders[1];
        coordinator.Depart(lost);
        Assert.DoesNotContain(Look(coordinator, 4), n => n.Slot == new Slot(1));
        Assert.Equal(NodePart.Out, coordinator.Machine.View.Of(Some.Node(lost)).Part);
    }

    [Fact]
    public void Leader_OfWhichTheRoundWaitsForAMessage_IsAwaitedUntilItSaysIt()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules());
        coordinator.ToIntersecting();
        int[] holders = coordinator.Holders;
        coordinator.Hold(holders[0], coordinator.Parties);
        Assert.Equal(holders.Skip(1).Order(), Awaited(coordinator));
        holders.Skip(1).ToList().ForEach(h => coordinator.Hold(h, coordinator.Parties));
        coordinator.Digests(holders[0], coordinator.Parties);
        Assert.Equal(holders.Skip(1).Order(), Awaited(coordinator));
        holders.Skip(1).ToList().ForEach(h => coordinator.Digests(h, coordinator.Parties));
        Assert.Empty(Awaited(coordinator));
        coordinator.ClosingPrepared();
        coordinator.Sum(holders[^1]);
        Assert.Equal(holders.SkipLast(1).Order(), Awaited(coordinator));
    }

    [Fact]
    public void Leader_WithTwoBeatsUnanswered_IsSilentUntilItAnswers()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules(care: new LeaderCare(TimeSpan.FromMilliseconds(500))));
        coordinator.ToUploading();
        int leader = coordinator.Holders[0];
        Assert.False(PassBeat().Silent);
        Assert.True(PassBeat().Silent);
        coordinator.Say(leader, new NodeMessage.BeatAnswered(ulong.MaxValue / 2));
        Assert.True(coordinator.Machine.View.Of(Some.Node(leader)).Silent);
        ulong last = PassBeats().Max();
        coordinator.Say(leader, new NodeMessage.BeatAnswered(last));
        Assert.False(coordinator.Machine.View.Of(Some.Node(leader)).Silent);

        NodeStanding PassBeat()
        {
            PassBeats();
            return coordinator.Machine.View.Of(Some.Node(leader));
        }

        IEnumerable<ulong> PassBeats() =>
            coordinator
                .PassDeadline()
                .OfType<CoordinatorEffect.Send>()
                .Where(s => s.To == Some.Node(leader))
                .Select(s => s.Message)
                .OfType<ServerMessage.Beat>()
                .Select(b => b.Number)
                .ToArray();
    }

    [Fact]
    public void Leader_ThatAPartyGetsNoAnswerFrom_IsSilent()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules());
        coordinator.ToUploading(nodes: 5);
        coordinator.Say(4, new NodeMessage.HolderSilent(coordinator.Spec.Round, new Slot(1)));
        Assert.Equal([coordinator.Holders[1]], Look(coordinator, 5).Select((n, i) => (n, i)).Where(n => n.n.Silent).Select(n => n.i));
    }

    [Fact]
    public void Round_WhenHalfOfItsPartiesAreIn_SaysHowLongThatTook()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules());
        coordinator.ToUploading(nodes: 4);
        coordinator.Wait(TimeSpan.FromSeconds(1));
        coordinator.Upload(0);
        Assert.Null(coordinator.Machine.View.Round!.HalfIn);
        coordinator.Upload(1);
        coordinator.Wait(TimeSpan.FromSeconds(1));
        coordinator.Upload(2);
        Assert.Equal(new RoundStanding(3, 0, TimeSpan.FromSeconds(1)), coordinator.Machine.View.Round);
    }

    private static NodeStanding[] Look(CoordinatorUnderTest coordinator, int nodes) =>
        [.. Enumerable.Range(0, nodes).Select(n => coordinator.Machine.View.Of(Some.Node(n)))];

    private static IEnumerable<int> Awaited(CoordinatorUnderTest coordinator) =>
        Look(coordinator, 4).Select((n, i) => (n, i)).Where(n => n.n.Awaited).Select(n => n.i);
}
