using DemoFl.Relay.Jobs;
using static DemoFl.Institution.Tests.Servers.ServiceClusterTests;

namespace DemoFl.Institution.Tests.Servers;

/// <summary>A lost cluster returns from one folder that has jobs and no consensus log, as a restored backup has.</summary>
[Long]
public sealed class ClusterRestoreTests
{
    private static readonly int[] Servers = [0, 1, 2];

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Start_AfterAReplacementThatOneListLacks_HasTheJobsAndTheirNumbers(int outdated)
    {
        await using var cluster = ServerCluster.Taking(4, new StubDesk());
        cluster.List(2, Servers, Servers);
        cluster.List(1, [0, 1, 3], outdated);
        Restore(cluster.Servers[0].Folder);

        await Task.WhenAll(Servers.Select(cluster.StartAsync));

        await AssertRestoredAsync(cluster);
    }

    [Fact]
    public async Task Start_WithARemovedServerInEveryList_HasTheJobsOnceTheNewerListArrives()
    {
        await using var cluster = ServerCluster.Taking(4, new StubDesk());
        cluster.List(1, [0, 1, 2, 3], Servers);
        Restore(cluster.Servers[0].Folder);
        await Task.WhenAll(Servers.Select(cluster.StartAsync));

        cluster.List(2, Servers, Servers);

        await AssertRestoredAsync(cluster);
    }

    [Fact]
    public async Task Start_InAClusterThatBeganWithoutTheJobs_StopsWithAdviceThatWorks()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        await cluster.StartAllAsync();
        int index = (await CoordinatorAsync(cluster) + 1) % 3;
        var restored = cluster.Servers[index];
        await restored.StopAsync();
        Directory.Delete(restored.Folder, recursive: true);
        Restore(restored.Folder);
        await cluster.StartAsync(index);

        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => restored.Server.Completion.WaitAsync(Timeouts.Hang));

        Assert.Contains("is a job that the cluster never had", refusal.Message, StringComparison.Ordinal);
        foreach (var server in cluster.Servers)
        {
            await server.StopAsync();
            Directory.Delete(server == restored ? Path.Combine(server.Folder, "cluster") : server.Folder, recursive: true);
        }

        await cluster.StartAllAsync();
        await AssertRestoredAsync(cluster);
    }

    private static void Restore(string folder) =>
        JobStore
            .Open(folder)
            .Take(
                new JobEntry
                {
                    Number = 1,
                    State = JobState.Waiting,
                    Settings = { ["rounds"] = "1" },
                }
            );

    private static async Task AssertRestoredAsync(ServerCluster cluster)
    {
        Assert.Equal(2u, (await SubmitAsync(cluster, await CoordinatorAsync(cluster), "next", rounds: 1)).Number);
        await UntilAsync(() => Servers.All(server => StateOf(cluster.Servers[server].Folder, 1) != JobState.Unspecified));
    }
}
