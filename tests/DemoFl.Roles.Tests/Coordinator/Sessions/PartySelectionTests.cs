using DemoFl.Coordinator.Sessions;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Coordinator.Tests.Sessions;

public sealed class PartySelectionTests
{
    private readonly FakeTimeProvider _clock = new();
    private readonly PartySelection _selection = new();

    public PartySelectionTests() => _selection.Select(new Round(3));

    [Fact]
    public async Task NextAsync_BeforeOrAfterTheSelection_NamesTheRound()
    {
        var waiting = NextAsync();
        Assert.False(waiting.IsCompleted);

        _selection.Select(new Round(5));

        Assert.Equal(new Round(5), await waiting);
        Assert.Equal(new Round(5), await NextAsync());
    }

    [Fact]
    public async Task NextAsync_NoRoundInTime_IsNull()
    {
        var waiting = NextAsync();
        _clock.Advance(PartySelection.LongestWait);

        Assert.Null(await waiting);
    }

    [Fact]
    public async Task NextAsync_SessionEnded_IsNullWithoutWaiting()
    {
        var waiting = NextAsync();
        _selection.Close();

        Assert.Null(await waiting);
        Assert.Null(await NextAsync());
    }

    private Task<Round?> NextAsync() => _selection.NextAsync(new Round(3), _clock, default).WaitAsync(Timeouts.Hang);
}
