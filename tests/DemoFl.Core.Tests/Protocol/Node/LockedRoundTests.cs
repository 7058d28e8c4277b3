namespace DemoFl.Protocol.Tests.Node;

/// <summary>A node's rules in rounds with standing nonces and locked sums.</summary>
public sealed class LockedRoundTests
{
    private static readonly RoundSpec OneSet = Some.Spec(parties: 3) with { Path = ReleasePath.Immediate };
    private static readonly NodeInput Prepared = new NodeInput.UpdatePrepared(OneSet.Round, Some.Nonce(0));

    private static readonly SubjectOrder Noisy = new(
        Some.Run,
        OneSet.Round,
        new SubjectTerms("private-training", default, 1) { Noise = new NoiseTerms(1, 9, 1, PrivacyUnit.Record) },
        Layout.Masked,
        OneSet.Participants,
        3,
        OneSet.UploadDeadline,
        OneSet.CloseDeadline
    );

    private readonly LeaderUnderTest _leader = new(path: ReleasePath.Locked);

    [Fact]
    public void Request_EachPath_HasItsOwnDigest()
    {
        foreach (var order in (RoundOrder[])[OneSet, Noisy])
        {
            Assert.Distinct(Enum.GetValues<ReleasePath>().Select(path => (order with { Path = path }).Digest));
        }
    }

    [Fact]
    public void Opened_PathWhoseConditionsFail_IsDeclined()
    {
        RoundOrder[] unfit =
        [
            OneSet with
            {
                Participants = Some.Nodes(4),
            },
            OneSet with
            {
                Participants = Some.Nodes(4).Remove(Some.Node(2)),
            },
            OneSet with
            {
                Layout = Layout.Rotating,
                Path = ReleasePath.Locked,
            },
            Noisy with
            {
                Path = ReleasePath.Immediate,
            },
        ];

        Assert.NotNull(Assert.Single(Answer(OneSet).OfType<NodeEffect.SubmitVector>()).Release);
        Assert.All(unfit, order => Assert.Empty(Answer(order)));
    }

    [Fact]
    public void Prepared_WithNoise_WaitsForAcknowledgements()
    {
        var effects = Answer(Noisy with { Path = ReleasePath.Locked });

        Assert.Equal(3, effects.Count(effect => effect is NodeEffect.ToHolder { Message: PeerMessage.Announcement }));
        Assert.Empty(effects.OfType<NodeEffect.SubmitVector>());
    }

    /// <summary>The signatures do not cover the request, so leaders that were told of another path may have given them.</summary>
    [Fact]
    public void Replaced_WithOnePossibleSet_IsNeitherSignedNorResealed()
    {
        var node = new NodeUnderTest();
        var replaced = Some.Replacement(LeaderUnderTest.Leaders, LeaderUnderTest.Next);
        node.OpenRound(OneSet);

        node.Hear(new ServerMessage.ReplacementAsked(OneSet.Round, replaced.Leaders, replaced.Offer)).Tells<NodeMessage.LeaderRefused>();
        node.Step(Prepared);
        Assert.Empty(node.Hear(replaced).OfType<NodeEffect.Reseal>());
    }

    [Theory]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public void ReleaseAsked_BeforeTheLastDigest_IsAnsweredOnlyIfThatIsEqual(int third, bool releases)
    {
        _leader.Ask(2, 1, 2, 3);
        _leader.Propose(2, 1, 2, 3);
        _leader.Sign(2, 1, 2, 3);
        _leader.Share(1, _leader.Digest(2, 1, 2, 3));

        Assert.Empty(_leader.AskRelease(2));
        Assert.Equal(releases, _leader.Share(2, _leader.Digest(2, 1, 2, third)).OfType<NodeEffect.ReleaseSum>().Any());
    }

    [Fact]
    public void ReleaseAsked_ForAVoidAttempt_IsForgotten()
    {
        _leader.Ask(2, 1, 2, 3);
        _leader.AskRelease(2);

        Assert.Empty(_leader.Agree(3, 1, 2, 3).OfType<NodeEffect.ReleaseSum>());
    }

    [Fact]
    public void Release_WithoutAPartyThatDeclinedDuringTheTraining_IsTheKey()
    {
        _leader.Hear(new ServerMessage.PartiesExpected(OneSet.Round, []));
        _leader.Hear(new ServerMessage.PartiesExpected(OneSet.Round, [Some.Node(4)]));

        Assert.True(ReleaseOver(0, 1, 2, 3).SendsKey);
    }

    [Fact]
    public void Release_WithoutTheLeadersOwnVector_IsTheWholeSum() =>
        Assert.True(ReleaseOver(1, 2, 3) is { Added.Length: 3, Lock: 0, SendsKey: false, CompletesLocked: false });

    private static List<NodeEffect> Answer(RoundOrder order)
    {
        var node = new NodeUnderTest();
        node.AgreeKeys(Some.Leaders());
        node.Hear(new ServerMessage.RoundOpened(order));
        return node.Step(Prepared);
    }

    private SumTerms ReleaseOver(params int[] parties)
    {
        _leader.Step(Prepared);
        _leader.Agree(2, parties);
        return SumTerms.Of(Assert.Single(_leader.AskRelease(2).OfType<NodeEffect.ReleaseSum>()), isUploaded: false);
    }
}
