namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>Whatever institutions must agree on stands before everything by which anybody could know of it (promise C1).</summary>
public class SeatTests
{
    [Theory]
    [InlineData(ElectionMode.First)]
    [InlineData(ElectionMode.Appointed)]
    [InlineData(ElectionMode.Voted)]
    internal void LeadersAnnounced_InEveryMode_AreSeatedFirst(ElectionMode mode)
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules(leaders: 1, mode));
        var effects = coordinator.ArriveAll(4);
        effects.AddRange(mode == ElectionMode.First ? coordinator.Recommend(0) : []);
        Array.ForEach(mode == ElectionMode.Voted ? [0, 1, 2, 3] : Array.Empty<int>(), i => effects.AddRange(coordinator.Vote(i, 0)));
        AssertSeatedBefore<ServerMessage.LeadersAnnounced>(effects, effects.Says<ServerMessage.LeadersAnnounced>().Leaders);
    }

    [Fact]
    public void Replaced_InTheMiddleOfARound_IsSeatedFirst()
    {
        var round = new ReorganisationUnderTest();
        Assert.Empty(round.Asked().Agree(0).OfType<CoordinatorEffect.Seat>());
        AssertSeatedBefore<ServerMessage.Replaced>(round.Agree(2), round.Next);
    }

    /// <summary>It hears of a set that is seated already.</summary>
    [Fact]
    public void Arrived_InMidTerm_SeatsNobodyAgain()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules());
        coordinator.ToUploading();
        var effects = coordinator.Arrive(4);
        Assert.Equal(coordinator.Leaders, effects.Says<ServerMessage.LeadersAnnounced>().Leaders);
        Assert.Empty(effects.OfType<CoordinatorEffect.Seat>());
    }

    private static void AssertSeatedBefore<T>(List<CoordinatorEffect> effects, LeaderSet leaders)
        where T : ServerMessage
    {
        int seated = effects.IndexOf(new CoordinatorEffect.Seat(leaders));
        int told = effects.FindIndex(e => e is CoordinatorEffect.Broadcast { Message: T });
        Assert.InRange(seated, 0, told - 1);
    }
}
