namespace DemoFl.Protocol.Tests.Node;

/// <summary>A node takes part in round 0 once, before all other rounds, and only to calibrate.</summary>
public class RoundZeroTests
{
    private static readonly RoundSpec Calibration = Some.Spec(round: 0) with
    {
        Details = new RoundDetails(RoundPurpose.Calibration, 1, 3, 2) { IsExact = true },
    };

    [Fact]
    public void RoundOpened_AgainOrAfterAReconnect_IsIgnored()
    {
        var node = new NodeUnderTest();
        Assert.Single(node.OpenRound(Calibration).OfType<NodeEffect.PrepareUpdate>());
        Assert.Empty(node.Hear(new ServerMessage.RoundOpened(Calibration)));
        Assert.Empty(new NodeUnderTest(memory: node.Machine.Memory).OpenRound(Calibration));
    }

    [Fact]
    public void RoundOpened_AfterRoundOne_IsIgnored()
    {
        var node = new NodeUnderTest();
        node.OpenRound(Some.Spec());
        Assert.Empty(node.Hear(new ServerMessage.RoundOpened(Calibration)));
    }

    [Fact]
    public void RoundOpened_ForAnUpdate_IsDeclined()
    {
        var effects = new NodeUnderTest().OpenRound(Some.Spec(round: 0), Some.LeadersOf(1, 2, 3));
        Assert.Equal("round 0 is reserved for calibration", effects.Tells<NodeMessage.Declined>().Reason);
    }
}
