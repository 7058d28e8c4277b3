using DemoFl.Relay.Pages;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Pages;

public sealed class ThrottledRefreshTests
{
    private readonly FakeTimeProvider _clock = Some.Clock();
    private readonly ThrottledRefresh _look;
    private int _looks;

    public ThrottledRefreshTests() => _look = new ThrottledRefresh(() => _looks++, _clock);

    [Fact]
    public void Glance_ManyWithinOneLook_CostOne()
    {
        for (int watcher = 0; watcher < 64; watcher++)
        {
            _look.Glance();
        }

        Assert.Equal(1, _looks);
        _clock.Advance(ThrottledRefresh.Lasts);
        _look.Glance();
        Assert.Equal(2, _looks);
    }

    [Fact]
    public void Now_RightAfterALook_LooksAgain()
    {
        _look.Glance();
        _look.Now();
        _look.Glance();
        Assert.Equal(2, _looks);
    }
}
