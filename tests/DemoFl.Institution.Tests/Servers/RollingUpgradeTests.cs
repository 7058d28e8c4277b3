using DemoFl.Node.Connections;
using DemoFl.V1;
using Grpc.Core;

namespace DemoFl.Institution.Tests.Servers;

/// <summary>A job service cluster whose followers may still run release 3.</summary>
public sealed class RollingUpgradeTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Upload_JobWithoutNewKeys_IsCompletedWithTheKeysThatAllServersKnow(bool isEarlier)
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk(isEarlier));
        var coordinator = await StartAsync(cluster, isEarlier);

        var job = await UploadAsync(coordinator, "rounds");

        Assert.Equal(!isEarlier, job.Settings.ContainsKey(StubDesk.NewKey));
    }

    [Fact]
    public async Task ResumeAndNewKeys_BesideEarlierServers_AreRefusedWithTheRemedy()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk(isEarlier: true));
        var coordinator = await StartAsync(cluster, isEarlier: true);
        var job = new JobNumber { Number = (await UploadAsync(coordinator, "rounds")).Number };
        await cluster.AskAsync(coordinator, (c, o) => c.StopAsync(job, o));
        await ServiceClusterTests.UntilAsync(() => cluster.Servers.All(s => ServiceClusterTests.StateOf(s.Folder, 1) == JobState.Stopped));

        var resume = await Assert.ThrowsAsync<RpcException>(() => cluster.AskAsync(coordinator, (c, o) => c.ResumeAsync(job, o)));
        var upload = await Assert.ThrowsAsync<RpcException>(() => UploadAsync(coordinator, "rounds", StubDesk.NewKey));

        Assert.Matches("s[0-2] runs an earlier release, which would keep the job as ended. Upgrade it", resume.Status.Detail);
        Assert.Matches("s[0-2] runs an earlier release, and until it is upgraded cannot run this job: unknown key", upload.Status.Detail);
    }

    private static async Task<Uri> StartAsync(ServerCluster cluster, bool isEarlier)
    {
        cluster.PosesAsRelease3 = isEarlier;
        await cluster.StartAllAsync();
        return cluster.Servers[await ServiceClusterTests.CoordinatorAsync(cluster)].Address!;
    }

    private static async Task<JobEntry> UploadAsync(Uri server, params string[] keys)
    {
        using var connection = new ServerConnection(server, tlsAuthority: null);
        var headers = new Metadata { { "authorization", $"Bearer {ServerCluster.OperatorsToken}" } };
        using var call = new V1.Jobs.JobsClient(connection.Control).Upload(headers);
        var job = new JobSubmission { Name = "job", Settings = { keys.ToDictionary(key => key, _ => "1") } };
        await call.RequestStream.WriteAsync(new JobUpload { Submission = job });
        await call.RequestStream.CompleteAsync();
        return await call.ResponseAsync;
    }
}
