namespace DemoFl.Protocol.Tests.Node;

public class SuspensionTests
{
    [Fact]
    public void RunSuspended_Told_ReportsItAndJoinsAgain()
    {
        var node = new NodeUnderTest();
        var effects = node.Hear(new ServerMessage.RunSuspended("stopped on request"));
        Assert.Equal<NodeEffect>([new NodeEffect.Report(new NodeEvent.Suspended("stopped on request")), new NodeEffect.Rejoin()], effects);
    }
}
