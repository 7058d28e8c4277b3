namespace DemoFl.Protocol.Tests;

/// <summary>
/// A member with an empty disk has lost state that others rely on (Ongaro's thesis 2014, section 3.8; Michael et al. 2017).
/// </summary>
public sealed class LostDiskTests
{
    private static readonly Agreement Something = new Agreement.RoundOpened(new Round(1));

    private static Alliance Begun(int members = 3) => new Alliance(members).With([.. Enumerable.Range(0, members)]).After(3);

    [Fact]
    public void FirstStart_AllAreThere_BeginsWithinTwoTimeouts()
    {
        var alliance = new Alliance(5).With(0, 1, 2, 3, 4).After(2);
        Assert.NotNull(alliance.Coordinator);
        Assert.All(Enumerable.Range(0, 5), m => Assert.True(alliance[m].Counts));
    }

    [Fact]
    public void FirstStart_OneIsMissing_WaitsForIt()
    {
        var alliance = new Alliance(3).With(0, 1).After(60);
        Assert.Null(alliance.Coordinator);
        Assert.NotNull(alliance.With(2).After(3).Coordinator);
    }

    [Fact]
    public void FirstStart_OneIsMissingAndTheOperatorSaysSo_BeginsAndAdmitsItLater()
    {
        var alliance = new Alliance(3, beginsWithMajority: true).With(0, 1).After(3);
        Assert.NotNull(alliance.Coordinator);
        Assert.True(alliance.With(2).After(3)[2].Counts);
    }

    [Fact]
    public void FirstStart_AllOnlyJoin_FoundsNoSecondCluster() =>
        Assert.Null(new Alliance(3, onlyJoins: true).With(0, 1, 2).After(30).Coordinator);

    /// <summary>Two of three members have an entry; one loses its disk and the other freezes.</summary>
    [Fact]
    public void Emptied_CoordinatorFreezes_ElectsNobodyWhoLacksWhatIsCommitted()
    {
        var alliance = Begun();
        int coordinator = alliance.Coordinator!.Value;
        int follower = (coordinator + 1) % 3,
            late = (coordinator + 2) % 3;
        alliance.Without(late);
        long committed = alliance.Propose(Something);
        Assert.Contains(committed, alliance.Applied(coordinator));

        alliance.Without(coordinator).Emptied(follower).With(late).After(30);
        Assert.Null(alliance.Coordinator);

        alliance.With(coordinator).After(5);
        Assert.All(Enumerable.Range(0, 3), m => Assert.Contains(committed, alliance.Applied(m)));
        Assert.True(alliance[follower].Counts);
    }

    [Fact]
    public void Emptied_SameCoordinator_CatchesUpAndCountsWithinTwoHeartbeats()
    {
        var alliance = Begun();
        int coordinator = alliance.Coordinator!.Value,
            follower = (coordinator + 1) % 3;
        long last = Enumerable.Range(0, 20).Select(_ => alliance.Propose(Something)).Last();

        alliance.Emptied(follower);
        Assert.False(alliance[follower].Counts);
        alliance.After(2 * InstitutionUnderTest.Heartbeat.TotalSeconds);

        Assert.Equal(coordinator, alliance.Coordinator);
        Assert.Contains(last, alliance.Applied(follower));
        Assert.True(alliance[follower].Counts);
    }

    [Fact]
    public void Emptied_OthersHaveNoMajorityWithoutIt_IsNotAdmitted()
    {
        var alliance = Begun();
        int coordinator = alliance.Coordinator!.Value,
            follower = (coordinator + 1) % 3,
            away = (coordinator + 2) % 3;
        alliance.Without(away).Emptied(follower).After(30);
        Assert.False(alliance[follower].Counts);
        Assert.True(alliance.With(away).After(5)[follower].Counts);
    }

    /// <summary>Its earlier disk may have been one of two that had the model.</summary>
    [Fact]
    public void Emptied_RoundWasCommitted_CountsOnceItsModelIsThere()
    {
        var alliance = Begun();
        alliance.HasFiles = false;
        int follower = (alliance.Coordinator!.Value + 1) % 3;
        alliance.Emptied(follower).After(1);
        Assert.True(alliance[follower].IsWaitingForFiles);
        Assert.False(alliance[follower].Counts);

        alliance.HasFiles = true;
        alliance.Step(follower, new ConsensusInput.FilesSaved());
        Assert.True(alliance[follower].Counts);
    }

    [Fact]
    public void Restarted_WithItsDisk_CountsAtOnce()
    {
        var alliance = Begun();
        int follower = (alliance.Coordinator!.Value + 1) % 3;
        Assert.True(alliance.Emptied(follower).After(1).Without(follower).With(follower)[follower].Counts);
    }

    [Fact]
    public void Propose_AdmissionOfADisk_IsTheMachinesOwn() =>
        Assert.Throws<ArgumentException>(() => new InstitutionUnderTest().Propose(new Agreement.DiskAdmitted(Some.Node(1), new DiskId(1))));
}
