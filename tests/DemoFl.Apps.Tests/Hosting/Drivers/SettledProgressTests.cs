using DemoFl.Relay.Jobs;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Hosting.Tests.Drivers;

public sealed class SettledProgressTests
{
    [Fact]
    public void IsNews_ReasonThatPassesAfterALongWait_IsNotTold()
    {
        var clock = new FakeTimeProvider();
        var progress = new SettledProgress(clock);
        string[] looks = ["", "approval", "approval", "approval", "absent", "approval", "absent", "computing", "computing", "computing"];

        var told = new List<string>();
        foreach (string reason in looks)
        {
            if (progress.IsNews(reason))
            {
                told.Add(reason);
            }

            clock.Advance(SettledProgress.SettlingTime / 2);
        }

        Assert.Equal(["approval", "computing"], told);
    }
}
