namespace DemoFl.Protocol.Tests.Coordinator;

/// <summary>A round that ends without a party names it.</summary>
public class AttendanceTests
{
    private readonly CoordinatorUnderTest _coordinator = new(Some.Rules() with { Rounds = 100 });

    [Fact]
    public void Deadline_PartiesHaveNotUploaded_NamesThemAsLate()
    {
        _coordinator.ToUploading();
        Array.ForEach([0, 1], party => _coordinator.Upload(party));
        Assert.Equal([(2, OutCause.Late), (3, OutCause.Late)], DroppedIn(_coordinator.PassDeadline()));
    }

    [Fact]
    public void Abort_WhilePartiesTrain_NamesOnlyTheOneThatDeclined()
    {
        _coordinator.ToUploading();
        _coordinator.Say(3, new NodeMessage.Declined(_coordinator.Spec.Round, "no"));
        Assert.Equal([(3, OutCause.Declined)], DroppedIn(_coordinator.Step(new CoordinatorInput.StopRequested())));
    }

    [Fact]
    public void Abort_AFixedPartyHasLeft_NamesNobody()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules(rounds: 100) with { OnPartyLost = PartyLossPolicy.Wait });
        coordinator.ToUploading();
        Array.ForEach([0, 1, 2], party => coordinator.Say(party, new NodeMessage.Ready(coordinator.Spec.Round)));

        var effects = coordinator.Depart(3);

        Assert.Contains(effects, effect => effect is CoordinatorEffect.Report { Event: CoordinatorEvent.Aborted });
        Assert.Empty(DroppedIn(effects));
    }

    [Fact]
    public void Party_LeavesAfterItsUpload_IsNamedFromTheNextRound()
    {
        _coordinator.ToUploading();
        _coordinator.UploadAll();
        _coordinator.Depart(3);
        Assert.Empty(DroppedIn(_coordinator.CommitUploaded()));
        Assert.Equal([(3, OutCause.Left)], DroppedIn(_coordinator.CommitOpenRound()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Party_HasNoKeysWhenTheRoundOpens_IsNamedUnlessItIsMerelyNew(bool agreesOnKeys)
    {
        _coordinator.ToUploading();
        _coordinator.Arrive(4);
        Assert.Empty(DroppedIn(_coordinator.CommitOpenRound()));
        if (agreesOnKeys)
        {
            _coordinator.Keyed(4);
        }

        Assert.Equal(agreesOnKeys ? [] : [(4, OutCause.Unkeyed)], DroppedIn(_coordinator.CommitOpenRound()));
    }

    [Fact]
    public void Site_ThatThisCoordinatorHasNotSeen_IsNamedInEveryRoundUntilItTakesPart()
    {
        var coordinator = new CoordinatorUnderTest(Some.Rules(rounds: 100) with { Sites = ["node-00", "node-04"] });
        coordinator.ToUploading();
        Assert.Equal(["node-04"], NamesInNextCommit());
        coordinator.Arrive(4);
        Assert.Equal(["node-04"], NamesInNextCommit());
        coordinator.Keyed(4);
        Assert.Equal(["node-04"], NamesInNextCommit());
        Assert.Empty(NamesInNextCommit());

        string[] NamesInNextCommit() =>
            [
                .. from report in coordinator.CommitOpenRound().OfType<CoordinatorEffect.Report>()
                where report.Event is CoordinatorEvent.Dropped
                select ((CoordinatorEvent.Dropped)report.Event).Name,
            ];
    }

    private static IEnumerable<(int, OutCause)> DroppedIn(List<CoordinatorEffect> effects) =>
        effects
            .OfType<CoordinatorEffect.Report>()
            .Select(report => report.Event)
            .OfType<CoordinatorEvent.Dropped>()
            .Select(dropped => (Some.NumberOf(dropped.Node), dropped.Cause))
            .Order();
}
