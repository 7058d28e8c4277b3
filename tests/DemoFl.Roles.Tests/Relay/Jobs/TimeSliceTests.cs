using DemoFl.Relay.Jobs;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class TimeSliceTests
{
    private const uint Kept = 4;

    private static readonly TimeSpan Slice = TimeSpan.FromMinutes(10);
    private static readonly SiteCensus Sites = new(3, 0);
    private static readonly TurnState Training = new(HasAdvanced: true, TimeSpan.Zero, IsBlocked: false, null) { KeptJobs = Kept };

    private readonly FakeTimeProvider _clock = Some.Clock();
    private readonly List<JobEntry> _jobs = [];
    private JobSchedule _schedule;
    private uint _last;

    public TimeSliceTests() => _schedule = new JobSchedule(_clock, Slice);

    [Fact]
    public void Turns_OfTwoAuthors_AlternateAsForecast()
    {
        Submit("ada", "ada", "ada", "bob");
        var first = _schedule.Choose([.. _jobs], Sites);
        Assert.Null(_schedule.Challenger(first, Training, Others(first), Sites));
        var forecast = new TurnForecast(first, _schedule.Forecast(first, Training, Others(first), Sites)!, Obstacle: null);
        Assert.Equal("its turn is expected within 40 min and 4 rounds", forecast.TextFor(_jobs[2], _clock.GetUtcNow()));

        _clock.Advance(Slice);
        Assert.Same(_jobs[3], _schedule.Challenger(first, Training, Others(first), Sites));
        Assert.Equal([4u, 2, 4, 3, 4, 1], Turns(6));
    }

    [Fact]
    public void Turns_OfOneAuthorsSweep_LeaveAPlaceForAnotherAuthor()
    {
        Submit([.. Enumerable.Repeat("ada", 9)]);
        Assert.Equal([1u, 2, 3, 4, 1, 2], Turns(6));
        Submit("bob");
        Assert.Equal([10u], Turns(1));
    }

    [Fact]
    public void Job_ThatWouldLoseState_YieldsOnlyToAQueryAndThenContinues()
    {
        Submit("ada", "bob", "cyd");
        Turns(1);
        var script = _schedule.Choose([.. _jobs], Sites);
        _clock.Advance(5 * Slice);
        Assert.Null(_schedule.Challenger(script, Training with { KeptJobs = 0 }, Others(script), Sites));

        var query = new JobEntry { Number = 9, IsQuery = true };
        Assert.Same(query, _schedule.Choose([.. _jobs, query], Sites));
        Assert.Same(script, _schedule.Choose([.. _jobs], Sites));
    }

    [Fact]
    public void Job_ThatLacksParties_KeepsItsStateUntilNoBegunJobIsLeft()
    {
        Submit("a", "b", "c", "d", "e", "f");
        _jobs[0].Parties = (uint)Sites.Count + 1;
        _schedule.Yield(_schedule.Choose([.. _jobs], Sites), Training with { IsBlocked = true }, Sites);

        Assert.Equal([2u, 3, 4, 5, 2], Turns(5));
        _jobs.RemoveRange(1, 4);
        Assert.Equal([6u], Turns(1));
    }

    [Fact]
    public void Turns_OfDrawnJobsWithFailovers_NeverDisplaceAStateAndAllEnd()
    {
        var random = new Random(1);
        List<uint> atNode = [];
        for (int turn = 0; turn < 2000 || _jobs.Count > 0; turn++)
        {
            Assert.InRange(turn, 0, 4000);
            if (turn < 2000 && (_jobs.Count == 0 || random.Next(4) == 0))
            {
                Submit([.. Enumerable.Range(0, _jobs.Count < 8 ? 4 : 0).Select(_ => $"author-{random.Next(9)}")]);
            }

            _schedule = random.Next(20) == 0 ? new JobSchedule(_clock, Slice) : _schedule;
            var job = Turn();
            Assert.Equal(job.RoundsCommitted > 0, atNode.Remove(job.Number));
            atNode = [.. atNode.TakeLast((int)Kept), job.Number];
            job.RoundsCommitted++;
            if (random.Next(3) == 0)
            {
                _jobs.Remove(job);
            }
        }
    }

    [Fact]
    public async Task Slice_ThatIsOverAtTheFirstRound_EndsAtItsCommitWithoutATick()
    {
        using var folder = new TemporaryFolder();
        var slice = TimeSpan.FromMilliseconds(1);
        await using var service = await TestService.StartAsync(folder.Path, slice: slice);
        await service.SubmitAsync();
        await service.UntilAsync(async () => (await service.StatusAsync()).Phase == nameof(CoordinatorPhase.Gathering));
        await service.SubmitAsync();
        service.Clock.Advance(slice);

        var node = await service.JoinAsync("north", keptJobs: Kept);
        await node.ExpectRoundAsync();
        await service.UntilAsync(async () => (await service.StatusAsync()).Round == 1 && service.Current.Run!.Loop.YieldsAtCommit);
        await node.UploadAsync(1, new float[Some.Model.Layout.Length]);

        await service.UntilAsync(2, job => job.State == JobState.Running);
    }

    private void Submit(params string[] authors)
    {
        foreach (string author in authors)
        {
            _last++;
            long now = _clock.GetUtcNow().ToUnixTimeMilliseconds();
            _jobs.Add(
                new JobEntry
                {
                    Number = _last,
                    Author = author,
                    SubmittedUnixMs = now,
                }
            );
            _clock.Advance(TimeSpan.FromSeconds(1));
        }
    }

    private JobEntry[] Others(JobEntry running) => [.. _jobs.Where(job => job.Number != running.Number)];

    private uint[] Turns(int count) => [.. Enumerable.Range(0, count).Select(_ => Turn().Number)];

    private JobEntry Turn()
    {
        var job = _schedule.Choose([.. _jobs], Sites);
        _clock.Advance(Slice);
        _schedule.Yield(job, Training, Sites);
        return job;
    }
}
