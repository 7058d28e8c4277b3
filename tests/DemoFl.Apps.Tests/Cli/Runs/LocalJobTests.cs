using DemoFl.Hosting.Runs;
using DemoFl.Jobs;

namespace DemoFl.Cli.Tests.Runs;

public sealed class LocalJobTests
{
    [Theory]
    [InlineData(10, 2, 1)]
    [InlineData(100, 2, 1)]
    [InlineData(400, 2, 4)]
    [InlineData(1000, 2, 10)]
    [InlineData(65536, 2, 10)]
    [InlineData(1000, 64, 1)]
    public void Read_NodesThatShareTheCores_HaveMoreTimeTheMoreTheyAre(int parties, int cores, int share)
    {
        var usual = JobFile.Read(null, []);
        var job = Read(cores, $"parties={parties}");
        Assert.Equal(
            (TimeSpan.FromSeconds(8), share * usual.KeyDeadline, share * usual.CloseDeadline, usual.MissedBeats),
            (job.Heartbeat, job.KeyDeadline, job.CloseDeadline, job.MissedBeats)
        );
    }

    [Fact]
    public void Read_JobThatSaysSo_KeepsItsOwn()
    {
        var job = Read(cores: 2, "parties=1000", "heartbeat=500ms");
        Assert.Equal((TimeSpan.FromMilliseconds(500), TimeSpan.FromMinutes(5)), (job.Heartbeat, job.KeyDeadline));
    }

    [Theory]
    [InlineData("rounds=1")]
    [InlineData("missed-beats=10")]
    [InlineData("close-deadline=5s")]
    public void Read_WithoutAHeartbeat_NoticesAHungLeaderBeforeTheRoundIsAborted(string key)
    {
        var job = Read(cores: 2, key);
        Assert.True(job.Heartbeat * job.MissedBeats < job.CloseDeadline);
    }

    private static JobValues Read(int cores, params string[] overrides) => LocalJob.Read(null, ["fraction=0.3", .. overrides], cores);
}
