namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>The coordinator's side of the attempt that leaders sign during the uploads. Nodes 0 and 1 lead parties 0 to 4.</summary>
public class EarlyAttemptTests
{
    private readonly CoordinatorUnderTest _coordinator = new(Some.Rules(2, ElectionMode.First, 5)) { SignsEarly = true };

    public EarlyAttemptTests() => _coordinator.ToUploading(5);

    [Fact]
    public void Digests_BeforeTheUploads_CloseWithTheLastUploadAndNoQuestion()
    {
        Assert.Empty(_coordinator.DigestAll());

        var effects = _coordinator.UploadAll();

        Assert.Empty(effects.Messages<ServerMessage>());
        AssertCloses(effects, attempt: 1, parties: 5);
    }

    [Fact]
    public void Digests_AfterTheUploads_CloseWithoutHoldings()
    {
        _coordinator.UploadAll();

        AssertCloses(_coordinator.DigestAll(), attempt: 1, parties: 5);
    }

    [Fact]
    public void Declined_BeforeAnnouncing_ClosesEarlyWithoutThatParty()
    {
        var told = _coordinator.Say(4, new NodeMessage.Declined(_coordinator.Spec.Round, "no"));
        Assert.Equal(Some.Node(4), Assert.Single(told.Says<ServerMessage.PartiesExpected>().Absent));
        UploadFour();

        AssertCloses(SignFour(), attempt: 1, parties: 4);
    }

    [Fact]
    public void Departed_AfterTheLeadersSigned_FallsBackToAFullAttempt()
    {
        _coordinator.DigestAll();
        _coordinator.Depart(4);

        AssertFallsBack(UploadFour());
    }

    [Fact]
    public void Holdings_OfAPartyThatUploadedWithoutAnnouncing_FallBackWithinTheSameDeadline()
    {
        _coordinator.UploadAll();
        var deadline = _coordinator.Machine.NextDeadline;
        _coordinator.Wait(TimeSpan.FromSeconds(1));

        var effects = _coordinator.Hold(0, 0, 1, 2, 3);

        Assert.Equal(deadline, _coordinator.Machine.NextDeadline);
        AssertFallsBack(effects);
    }

    [Fact]
    public void Departed_MorePartiesThanAMessageNames_StopsTellingTheLeaders()
    {
        const int Nodes = ServerMessage.PartiesExpected.MaxAbsent + 6;
        var coordinator = new CoordinatorUnderTest(Some.Rules(2, ElectionMode.First, Nodes)) { SignsEarly = true };
        coordinator.ToUploading(Nodes);

        var told = Enumerable.Range(4, Nodes - 4).SelectMany(node => coordinator.Depart(node)).Messages<ServerMessage.PartiesExpected>();

        Assert.Equal(ServerMessage.PartiesExpected.MaxAbsent, told.Max(m => m.Absent.Length));
    }

    private static void AssertCloses(List<CoordinatorEffect> effects, int attempt, int parties)
    {
        var closing = Assert.Single(effects.OfType<CoordinatorEffect.PrepareClosing>());
        Assert.Equal((attempt, parties, 2), (closing.Attempt.Number, closing.Intersection.Count, closing.Digests.Length));
    }

    private void AssertFallsBack(List<CoordinatorEffect> effects)
    {
        Assert.Equal(new Attempt(2), effects.Says<ServerMessage.HoldingsAsked>().Attempt);
        _coordinator.Hold(0, 0, 1, 2, 3);
        _coordinator.Hold(1, 0, 1, 2, 3);
        AssertCloses(SignFour(), attempt: 2, parties: 4);
    }

    private List<CoordinatorEffect> UploadFour() => [.. Enumerable.Range(0, 4).SelectMany(party => _coordinator.Upload(party))];

    private List<CoordinatorEffect> SignFour() => [.. _coordinator.Holders.SelectMany(leader => _coordinator.Digests(leader, 0, 1, 2, 3))];
}
