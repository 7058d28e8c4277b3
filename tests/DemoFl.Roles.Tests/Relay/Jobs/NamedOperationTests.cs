using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class NamedOperationTests : FolderTests
{
    [Fact]
    public async Task Operation_OnAJobThatLacksItsTurn_LeavesTheRunningOneAlone()
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        await service.SubmitAsync();
        await service.SubmitAsync();
        var node = await service.JoinAsync("north");
        await node.ExpectAsync(frame => frame.Head);

        Assert.Equal(409, await service.OperateAsync("hold?job=2"));
        Assert.Equal(409, await service.OperateAsync($"remove/{node.Id.Value}?job=2"));
        Assert.Equal(404, await service.OperateAsync("end?job="));
        Assert.Equal(202, await service.OperateAsync("end?job=2"));
        Assert.Equal(JobState.Stopped, (await service.ShowAsync(2)).State);
        Assert.Equal(JobState.Running, (await service.ShowAsync(1)).State);

        Assert.Equal(202, await service.OperateAsync("hold?job=1"));
        Assert.Equal(202, await service.OperateAsync("end?job=1"));
        Assert.Equal("the job is stopped", (await node.ExpectAsync(frame => frame.RoundAborted)).Reason);
        Assert.Equal("the job is stopped", (await node.ExpectAsync(frame => frame.RunSuspended)).Reason);
        Assert.Equal("stopped on request", (await service.UntilAsync(1, JobStore.IsOver)).Reason);
    }
}
