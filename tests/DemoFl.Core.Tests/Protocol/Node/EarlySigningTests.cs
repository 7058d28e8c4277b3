namespace DemoFl.Protocol.Tests.Node;

/// <summary>A leader's side of the attempt that is signed during the uploads.</summary>
public class EarlySigningTests
{
    private readonly LeaderUnderTest _leader = new();

    [Fact]
    public void Announcement_OfTheLastExpectedParty_SignsThemAllOnce()
    {
        _leader.Announced(0, 1, 2);
        Assert.Empty(Expect(absent: 4));

        Assert.Equal(_leader.Digest(1, 0, 1, 2, 3), Assert.Single(_leader.Announce(3).OfType<NodeEffect.SignDigest>()).Digest);
        Assert.Empty(Expect(3, 4));
        Assert.Empty(_leader.Propose(1, 0, 1, 2));
    }

    [Fact]
    public void Expected_FewerThanKMin_SignsNothing()
    {
        _leader.Announced(0, 1, 2, 3, 4);

        Assert.Empty(Expect(2, 3, 4));
    }

    [Fact]
    public void Announcement_AfterAgreeingToAReplacement_SignsNothing()
    {
        _leader.Announced(0, 1, 2, 3);
        Expect();
        _leader.AskReplacement();

        Assert.Empty(_leader.Announce(4).OfType<NodeEffect.SignDigest>());
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    public void HoldingsAsked_AfterSigningEarly_VoidsOnlyForALaterAttempt(int attempt, int releases)
    {
        SignThree(last: _leader.Digest(1, 0, 1, 2));

        Assert.Equal(3, _leader.Ask(attempt, 0, 1, 2).Tells<NodeMessage.HoldingsReported>().Holdings.Length);
        Assert.Equal(releases, _leader.AskRelease(1).OfType<NodeEffect.ReleaseSum>().Count());
    }

    [Fact]
    public void Digests_OneDiffers_AreReportedWithoutAlarmAndNothingIsReleased()
    {
        var effects = SignThree(last: _leader.Digest(1, 0, 1, 2, 3));

        Assert.Single(effects);
        effects.Tells<NodeMessage.DigestsReported>();
        Assert.Empty(_leader.AskRelease(1));
    }

    [Fact]
    public void Digests_ThatOvertakeTheRoundRequest_AreKept()
    {
        var node = new NodeUnderTest();
        var digest = _leader.Digest(1, 1, 2, 3);
        node.AgreeKeys(Some.Leaders());
        for (int party = 1; party <= 3; party++)
        {
            node.FromParty(party, Some.Announcement(1, Some.Nonce(party), _leader.Spec));
        }

        node.FromParty(1, new PeerMessage.DigestShare(new SignedDigest(new Slot(1), digest, default)));
        node.FromParty(2, new PeerMessage.DigestShare(new SignedDigest(new Slot(2), digest, default)));
        node.Hear(new ServerMessage.RoundOpened(_leader.Spec));
        node.Hear(new ServerMessage.PartiesExpected(_leader.Spec.Round, [Some.Node(0), Some.Node(4)]));

        node.Step(new NodeInput.DigestSigned(new SignedDigest(new Slot(0), digest, default))).Tells<NodeMessage.DigestsReported>();
    }

    private List<NodeEffect> Expect(params int[] absent) =>
        _leader.Hear(new ServerMessage.PartiesExpected(_leader.Spec.Round, [.. absent.Select(Some.Node)]));

    private List<NodeEffect> SignThree(RoundDigest last)
    {
        _leader.Announced(0, 1, 2);
        Expect(3, 4);
        _leader.Sign(1, 0, 1, 2);
        _leader.Share(1, _leader.Digest(1, 0, 1, 2));
        return _leader.Share(2, last);
    }
}
