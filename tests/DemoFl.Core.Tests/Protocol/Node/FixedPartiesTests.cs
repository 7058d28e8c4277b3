namespace DemoFl.Protocol.Tests.Node;

public sealed class FixedPartiesTests
{
    [Theory]
    [InlineData(true, null)]
    [InlineData(false, DeclineCause.Refused)]
    internal void Refusal_InAJobWithFixedParties_NeedsTheRequestToStateThem(bool isStated, DeclineCause? cause)
    {
        var settings = new NodeSettings(Some.Run, Some.Node(0), Some.Incarnation(0), CanLead: true, new NodePolicy());
        var parties = new FixedParties(settings with { HasFixedParties = true });
        var request = Some.Spec();

        var refusal = parties.Refusal(request with { KMin = request.Participants.Length, HasFixedParties = isStated });

        Assert.Equal(cause, refusal?.Cause);
    }
}
