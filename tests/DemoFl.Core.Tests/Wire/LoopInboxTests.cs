using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Wire.Tests;

/// <summary>The priority order of a loop's inputs.</summary>
public sealed class LoopInboxTests
{
    private const string Tick = "tick";

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _clock = new();
    private readonly LoopInbox<string> _inbox;

    public LoopInboxTests() => _inbox = new LoopInbox<string>(Tick, 100, _clock);

    /// <summary>A coordinator that was busy past the deadline must not count a queued heartbeat reply as missed.</summary>
    [Fact]
    public async Task Next_Urgent_ComesBeforeTheTickAndTheMail()
    {
        await _inbox.PostAsync("mail");
        _inbox.PostUrgent("urgent", wakes: false);
        _clock.Advance(Deadline);
        Assert.Equal(["urgent", Tick], [await NextAsync(), await NextAsync()]);
    }

    [Fact]
    public async Task Next_DeadlinePassed_ComesBeforeMail()
    {
        await _inbox.PostAsync("one");
        await _inbox.PostAsync("two");
        _clock.Advance(Deadline);
        Assert.Equal(Tick, await NextAsync());
        Assert.Equal(["one", "two"], [await _inbox.NextAsync(null, default), await _inbox.NextAsync(null, default)]);
    }

    [Fact]
    public async Task Next_MailFirst_ComesBeforeADeadlineThatHasPassed()
    {
        var inbox = new LoopInbox<string>(Tick, 100, _clock) { MailFirst = true };
        await inbox.PostAsync("mail");
        _clock.Advance(Deadline);
        Assert.Equal(["mail", Tick], [await inbox.NextAsync(Deadline, default), await inbox.NextAsync(Deadline, default)]);
    }

    [Fact]
    public async Task Next_WhileNothingIsThere_WaitsForMailUrgencyOrTime()
    {
        var next = NextAsync();
        _inbox.PostUrgent("urgent", wakes: true);
        Assert.Equal("urgent", await next);
        next = NextAsync();
        await _inbox.PostAsync("mail");
        Assert.Equal("mail", await next);
        next = NextAsync();
        _inbox.PostUrgent("quiet", wakes: false);
        Assert.False(next.IsCompleted);
        _clock.Advance(2 * Deadline);
        Assert.Equal(["quiet", Tick], [await next, await NextAsync()]);
    }

    [Fact]
    public async Task Next_DeadlinePassesWhileItsTimerIsSet_StillTicks()
    {
        var inbox = new LoopInbox<string>(Tick, 100, new JumpingClock());
        Assert.Equal(Tick, await inbox.NextAsync(Deadline, default).AsTask().WaitAsync(Timeouts.Hang));
    }

    /// <summary>A flood of urgent items does not block writers, grow memory, or starve ticks and normal items.</summary>
    [Fact]
    public async Task Next_UrgentWithoutEnd_LetsTimeAndMailGetTheirTurn()
    {
        await _inbox.PostAsync("mail");
        var taken = new HashSet<string>();
        for (int i = 0; i < 10_000 && taken.Count < 2; i++)
        {
            _inbox.PostUrgent("urgent", wakes: true);
            _inbox.PostUrgent("urgent", wakes: true);
            taken.Add(await _inbox.NextAsync(null, default));
        }

        Assert.Equal(["mail", "urgent"], taken.Order());
        _clock.Advance(Deadline);
        int urgent = 0;
        for (; await NextAsync() != Tick; urgent++)
        {
            _inbox.PostUrgent("urgent", wakes: true);
        }

        Assert.InRange(urgent, 0, 1_000);
    }

    [Fact]
    public async Task Closed_GivesWhatWasThereAndThenItsReason()
    {
        await _inbox.PostAsync("mail");
        _inbox.Close(new IOException("gone"));
        Assert.Equal("mail", await NextAsync());
        Assert.Equal("gone", (await Assert.ThrowsAsync<ChannelClosedException>(NextAsync)).InnerException!.Message);
    }

    private Task<string> NextAsync() => _inbox.NextAsync(Deadline, default).AsTask();

    private sealed class JumpingClock : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Advance(Deadline);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
