using DemoFl.Relay.Hosting;

namespace DemoFl.Relay.Tests.Hosting;

public sealed class PoolThreadsTests
{
    [Fact]
    public async Task StartAsync_AnyServer_HasThreadsForBeatsBesideVectors()
    {
        using var folder = new TemporaryFolder();
        await using var server = await TestServer.StartAsync(folder.Path);
        ThreadPool.GetMinThreads(out int workers, out _);
        Assert.InRange(workers, PoolThreads.Least, int.MaxValue);
    }
}
