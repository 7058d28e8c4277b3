using DemoFl.Marketplace.Members;
using DemoFl.Marketplace.Pages;

namespace DemoFl.Marketplace.Tests;

public sealed class UploadsTests
{
    [Fact]
    public void KeepClean_WithoutARestartOrAnUpload_DeletesOnlyAbandonedDrafts()
    {
        using var folder = new TemporaryFolder();
        var clock = new ManualTimer();
        using var cleaning = new Uploads(new MemberFolder(folder.Path)).KeepClean(clock);
        string open = folder.Write("drafts/open.csv", "age");
        File.SetLastWriteTimeUtc(folder.Write("drafts/abandoned.csv", "age"), DateTime.UtcNow.AddHours(-25));

        clock.Tick(null);

        Assert.Equal([open], Directory.GetFiles(folder["drafts"]));
    }

    private sealed class ManualTimer : TimeProvider
    {
        public TimerCallback Tick { get; private set; } = _ => { };

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Tick = callback;
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
