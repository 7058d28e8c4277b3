using DemoFl.Relay.Jobs;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class JobScheduleTests
{
    private static readonly SiteCensus Three = new(3, 0);
    private static readonly TurnState Starting = new(HasAdvanced: false, TimeSpan.Zero, IsBlocked: false, Deadline: null);
    private static readonly TurnState Advancing = Starting with { HasAdvanced = true };
    private static readonly TurnState Blocked = Starting with { IsBlocked = true };
    private static readonly JobEntry First = new() { Number = 1, Parties = 3 };
    private static readonly JobEntry Second = new(First) { Number = 2 };
    private static readonly JobEntry Query = new(First) { Number = 3, IsQuery = true };

    private readonly FakeTimeProvider _clock = Some.Clock();
    private readonly JobSchedule _schedule;

    public JobScheduleTests() => _schedule = new JobSchedule(_clock);

    [Fact]
    public void Challenger_OfAJobThatAdvances_IsOnlyAQuery()
    {
        Assert.Null(_schedule.Challenger(First, Advancing, [Second], Three));
        Assert.Same(Query, _schedule.Challenger(First, Advancing, [Second, Query], Three));
        Assert.Same(Query, _schedule.Choose([First, Second, Query], Three));
        Assert.Null(_schedule.Challenger(Query, Advancing, [First, new(Query) { Number = 4 }], Three));
        Assert.Equal(2u, _schedule.Choose([First, new(Second) { State = JobState.Running }, Query], Three).Number);
    }

    [Fact]
    public void Choose_EndlessQueries_LeaveTrainingARoundPerBurst()
    {
        Assert.Same(Query, _schedule.Choose([First, Query], Three));
        _clock.Advance(JobSchedule.QueryBurst);
        Assert.Same(First, _schedule.Choose([First, Query], Three));
        Assert.Null(_schedule.Challenger(First, Starting, [Query], Three));
        Assert.Same(Query, _schedule.Challenger(First, Advancing, [Query], Three));
    }

    [Fact]
    public void Challenger_OfADrivenJob_ComesWhenItIsIdleOrHasHadItsBurst()
    {
        var driven = new JobEntry(Query) { IsDriven = true };
        var other = new JobEntry(Query) { Number = 4 };
        Assert.Same(driven, _schedule.Choose([First, driven], Three));
        Assert.Null(_schedule.Challenger(driven, Advancing with { Idle = JobSchedule.IdleGrace / 2 }, [First], Three));
        Assert.Same(First, _schedule.Challenger(driven, Advancing with { Idle = JobSchedule.IdleGrace }, [First], Three));

        _clock.Advance(JobSchedule.QueryBurst);
        Assert.Equal(new TurnDecision.Suspend(First), _schedule.Decide(driven, Advancing, [First], Three));
        _schedule.Yield(driven, Advancing, Three);
        Assert.Same(First, _schedule.Choose([First, driven], Three));
        Assert.Same(other, _schedule.Choose([driven, other], Three));
    }

    [Fact]
    public void Choose_AnIdleDrivenJob_ComesLastAndInterruptsNothing()
    {
        var schedule = new JobSchedule(_clock) { IsIdle = job => job.IsDriven };
        var idle = new JobEntry(First) { IsQuery = true, IsDriven = true };
        schedule.Yield(Second, Blocked, Three);

        Assert.Same(Second, schedule.Choose([idle, Second], Three));
        Assert.Null(schedule.Challenger(Second, Advancing, [idle], Three));
        Assert.Null(schedule.Challenger(Second, Blocked, [idle], new SiteCensus(2, 0)));
        Assert.IsType<TurnDecision.Expire>(schedule.Decide(idle, Advancing with { HasExpired = true }, [], Three));
    }

    [Fact]
    public void Yield_BlockedQuery_InterruptsEverMoreRarelyUntilTheSitesChange()
    {
        foreach (int periods in (int[])[1, 2, 4, 8, 16, 16])
        {
            _schedule.Yield(Query, Blocked, Three);
            _clock.Advance((periods - 0.5) * JobSchedule.FirstRetry);
            Assert.Null(_schedule.Challenger(First, Advancing, [Query], Three));
            Assert.Same(Query, _schedule.Challenger(First, Advancing, [Query], Three with { Version = 1 }));
            _clock.Advance(0.5 * JobSchedule.FirstRetry);
            Assert.Same(Query, _schedule.Challenger(First, Advancing, [Query], Three));
        }
    }

    [Fact]
    public void Choose_BlockedQueriesThatAreReadyAgain_ComeAfterOneThatHasHadNoTurn()
    {
        var second = new JobEntry(Query) { Number = 4 };
        var third = new JobEntry(Query) { Number = 5 };
        _schedule.Yield(Query, Blocked, Three);
        _schedule.Yield(second, Blocked, Three);

        Assert.Same(third, _schedule.Choose([Query, second, third], Three with { Version = Three.Version + 1 }));
    }

    [Fact]
    public void Challenger_ASiteIsOnlineAlone_ShowsItEachJobOnce()
    {
        var alone = new SiteCensus(1, Version: 1) { Staying = ["south"], HasSettled = true };
        _schedule.Yield(Query, Blocked, new SiteCensus(0, Version: 0));

        Assert.Null(_schedule.Challenger(First, Blocked, [Query], alone with { HasSettled = false }));
        Assert.Null(_schedule.Challenger(First, Blocked, [Query], alone with { Staying = [] }));
        Assert.Same(Query, _schedule.Challenger(First, Blocked, [Query], alone));
        _schedule.Yield(Query, Blocked, alone);
        Assert.Null(_schedule.Challenger(First, Blocked, [Query], alone with { Version = 2 }));
    }

    [Theory]
    [InlineData(JobWait.NotJoined)]
    [InlineData(JobWait.Paused)]
    [InlineData(JobWait.Refused)]
    public void Yield_BeforeASiteHasAskedItsOwner_ShowsTheJobAgainAtTheNextChange(string cause)
    {
        var alone = new SiteCensus(1, Version: 1) { Staying = ["south"], HasSettled = true };
        var wait = new WaitAccount("0 of 3 parties joined", [new JobWait("south", cause, Reason: "")]);

        _schedule.Yield(Query, Blocked with { Wait = wait }, alone);

        Assert.Null(_schedule.Challenger(First, Blocked, [Query], alone));
        Assert.Same(Query, _schedule.Challenger(First, Blocked, [Query], alone with { Version = 2 }));
    }

    [Fact]
    public void Challenger_WhileASiteReadsForABlockedJob_IsOnlyOneThatCanRun()
    {
        var beingRead = Blocked with { IsBeingRead = true };

        Assert.Null(_schedule.Challenger(Second, beingRead, [First, Query], new SiteCensus(1, Version: 0)));
        Assert.Same(Query, _schedule.Challenger(Second, beingRead, [First, Query], Three));
    }

    [Fact]
    public void See_AReadThatEnds_CountsUntilTheSiteCanHaveJoined()
    {
        var reads = new SiteReads();
        var start = _clock.GetUtcNow();
        var end = start + (5 * JobSchedule.Grace);

        Assert.False(reads.See(isReading: false, expectsSite: true, start));
        Assert.True(reads.See(isReading: true, expectsSite: true, start));
        Assert.True(reads.See(isReading: true, expectsSite: true, end));
        Assert.True(reads.See(isReading: false, expectsSite: true, end + (JobSchedule.Grace / 2)));
        Assert.False(reads.See(isReading: false, expectsSite: true, end + JobSchedule.Grace));
    }

    [Fact]
    public void See_AReadLongAfterOneThatEndedInARequest_CountsAnew()
    {
        var reads = new SiteReads();
        reads.See(isReading: true, expectsSite: true, _clock.GetUtcNow());

        Assert.False(reads.See(isReading: false, expectsSite: false, _clock.GetUtcNow()));
        Assert.True(reads.See(isReading: true, expectsSite: true, _clock.GetUtcNow() + SiteReads.Patience));
    }

    [Fact]
    public void See_AReadThatHangs_StopsCountingUntilAnotherBegins()
    {
        var reads = new SiteReads();
        var late = _clock.GetUtcNow() + SiteReads.Patience;
        reads.See(isReading: true, expectsSite: true, _clock.GetUtcNow());

        Assert.False(reads.See(isReading: true, expectsSite: true, late));
        Assert.False(reads.See(isReading: false, expectsSite: true, late + JobSchedule.Grace));
        Assert.True(reads.See(isReading: true, expectsSite: true, late + JobSchedule.Grace));
    }

    [Fact]
    public void Challenger_TooFewNodesForAnyJob_KeepsTheOrderAndEveryDeadline()
    {
        var two = new SiteCensus(2, 0);
        var stalled = Blocked with { Stalled = JobSchedule.Grace };
        Assert.Same(Second, _schedule.Challenger(First, Blocked, [Second], Three));
        Assert.Null(_schedule.Challenger(First, Blocked, [Second], two));
        Assert.Same(Second, _schedule.Challenger(First, stalled, [Second], two));
        _schedule.Yield(First, stalled, two);
        Assert.Same(First, _schedule.Challenger(Second, Blocked, [First], two));
        _schedule.Yield(Second, Blocked with { Deadline = _clock.GetUtcNow().AddHours(2) }, two);

        _clock.Advance(TimeSpan.FromHours(1));
        Assert.Same(First, _schedule.Choose([First, Second], two));
        Assert.Null(_schedule.Challenger(First, stalled, [Second], two));
        _clock.Advance(TimeSpan.FromHours(1));
        Assert.Same(Second, _schedule.Challenger(First, stalled, [Second], two));
    }
}
