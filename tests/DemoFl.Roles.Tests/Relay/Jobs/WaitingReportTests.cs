using DemoFl.Coordinator.Reports;
using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class WaitingReportTests : FolderTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Stop_JobThatWaits_SaysWhetherItsReportLacksRounds(bool lacksRounds)
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        await service.SubmitAsync();
        var node = await service.JoinAsync("north");
        await node.ExpectAsync(frame => frame.Head);
        await node.UploadAsync(1, new float[Some.Model.Layout.Length]);
        await service.UntilAsync(async () => (await service.StatusAsync()).RoundsCommitted == 1);
        node.Dispose();
        await service.SubmitAsync();
        await service.UntilAsync(2, job => job.State == JobState.Running, TimeSpan.FromMilliseconds(100));

        string path = Folder["jobs", "0001", RunReport.FileName];
        if (lacksRounds)
        {
            (RunReport.Read(path)! with { Rounds = [] }).Write(path);
        }

        await service.Jobs.StopAsync(new JobNumber { Number = 1 }, ScriptedJobs.Call);
        await service.UntilAsync(1, JobStore.IsOver);

        Assert.Equal(lacksRounds, File.ReadAllText(path).Contains("lacks the metrics of 1 of 1", StringComparison.Ordinal));
    }
}
