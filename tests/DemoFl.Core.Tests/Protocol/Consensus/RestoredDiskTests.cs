using static DemoFl.Protocol.Tests.InstitutionUnderTest;

namespace DemoFl.Protocol.Tests;

/// <summary>A member restored from an older copy has lost entries that others rely on.</summary>
public sealed class RestoredDiskTests
{
    private readonly Alliance _alliance = new Alliance(3).With(0, 1, 2).After(3);
    private readonly int _coordinator;

    public RestoredDiskTests() => _coordinator = _alliance.Coordinator!.Value;

    private int Follower => (_coordinator + 1) % 3;

    private int Third => (_coordinator + 2) % 3;

    [Fact]
    public void Follower_SameCopyRepeatedly_IsReportedAndCatchesUpWithinAHeartbeat()
    {
        var backup = _alliance.Backup(Follower);
        for (int restores = 1; restores <= 3; restores++)
        {
            long last = _alliance.Propose(Round(1));

            _alliance.Restored(Follower, backup).After(Heartbeat.TotalSeconds);

            Assert.Equal(restores, _alliance.Rollbacks.Count);
            var (_, witness, stored, acknowledged) = _alliance.Rollbacks[^1];
            Assert.Equal((Some.Node(_coordinator), backup.Entries[^1].Index, last), (witness, stored, acknowledged));
            Assert.Contains(last, _alliance.Applied(Follower));
            Assert.True(_alliance[Follower].Counts);
        }
    }

    [Fact]
    public void Follower_OthersHaveNoMajority_CommitsNothingEvenAfterARestart()
    {
        var backup = _alliance.Backup(Follower);
        _alliance.Propose(Round(1));

        long next = _alliance.Without(Third).Restored(Follower, backup).Propose(Round(2));
        _alliance.With(Follower).After(30);

        Assert.False(_alliance[Follower].Counts);
        Assert.DoesNotContain(next, _alliance.Applied(_coordinator));
        Assert.True(_alliance.With(Third).After(5)[Follower].Counts);
    }

    [Fact]
    public void Coordinator_OnlyALaggingPeerIsUp_ElectsNobodyWhoLacksACommit()
    {
        var backup = _alliance.Backup(_coordinator);
        _alliance.Propose(Round(1));
        long committed = _alliance.Without(Third).Propose(Round(2));

        _alliance.With(Third).Step(Third, Heard(committed - 1));
        _alliance.Without(Follower).Restored(_coordinator, backup).After(30);

        Assert.Null(_alliance.Coordinator);
        Assert.Equal(Some.Node(Third), Assert.Single(_alliance.Rollbacks).Witness);
        Assert.Contains(committed, _alliance.With(Follower).After(5).Applied(_coordinator));

        ConsensusInput Heard(long index) =>
            new ConsensusInput.Received(
                Some.Node(_coordinator),
                Append(backup.State.Ballot.Value, At(index, backup.State.Ballot.Value), []) with
                {
                    Speaker = backup.Disk,
                }
            );
    }

    [Fact]
    public void Follower_CopyFromBeforeItsAdmission_IsReportedAndCatchesUp()
    {
        var backup = _alliance.Emptied(Follower).Backup(Follower);
        long last = _alliance.After(1).Propose(Round(1));

        _alliance.Restored(Follower, backup).After(1);

        Assert.Single(_alliance.Rollbacks);
        Assert.Contains(last, _alliance.Applied(Follower));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void Follower_LongLogThatDiverges_IsARollbackOnlyWithinTheRaftTerm(ulong ballot, bool isRollback)
    {
        var member = new InstitutionUnderTest(progress: Disk([1, 1, 1], ballot));

        member.Hear(1, Append(ballot, At(2, 2), []) with { Watermark = new Watermark(At(2, 2), default, At(2, 2)) });

        Assert.Equal(isRollback, !member.Machine.Counts);
    }

    [Fact]
    public void Members_RestartedOrEmptied_ReportNothing()
    {
        _alliance.Without(Follower).Propose(Round(1));

        _alliance.With(Follower).After(1).Emptied(Third).After(1).With(_coordinator).After(5);

        Assert.Empty(_alliance.Rollbacks);
    }
}
