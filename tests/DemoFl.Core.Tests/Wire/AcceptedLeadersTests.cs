namespace DemoFl.Wire.Tests;

public class AcceptedLeadersTests
{
    [Theory]
    [InlineData("alice", AcceptedLeaders.MaxCount + 1)]
    [InlineData("two\nlines", 1)]
    public void FromWire_BeyondItsBounds_IsRejected(string entry, int count)
    {
        var request = new V1.JoinRequest { AcceptedLeaders = { Enumerable.Repeat(entry, count) } };
        Assert.Throws<WireFormatException>(() => AcceptedLeaders.FromWire(request));
    }

    [Fact]
    public void ToWire_ListThatNamesNobody_DoesNotMeanAnybody() => Assert.Equal(["alice"], AcceptedLeaders.ToWire([], "alice"));
}
