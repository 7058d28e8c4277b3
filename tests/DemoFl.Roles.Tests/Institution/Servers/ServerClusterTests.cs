using DemoFl.Coordinator.Reports;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Hosting;

namespace DemoFl.Institution.Tests.Servers;

/// <summary>A server cluster's run survives the loss of any minority.</summary>
[Long]
public sealed class ServerClusterTests
{
    [Fact]
    public async Task Run_OfThreeServers_EndsAtEachWithTheSameModel()
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 3);
        await cluster.CompleteAsync(0, 1, 2);
        Assert.All(Enumerable.Range(0, 3), s => cluster.AssertMoved(s, rounds: 3));
        Assert.All(cluster.Servers, s =>
            Assert.Equal([1ul, 2, 3], RunReport.Read(Path.Combine(s.Folder, RunReport.FileName))!.Rounds.Select(r => r.Round))
        );
        Assert.All(await Task.WhenAll(cluster.Nodes.Select(n => n.Completion)), o => Assert.True(o.Succeeded));
    }

    [Fact]
    public async Task Member_ThatStatesNoProtocolVersion_IsRefusedAtItsGreeting()
    {
        await using var cluster = ServerCluster.Of(3, rounds: 1);
        await cluster.StartAsync(0);
        using var certificate = new OwnCertificate(cluster.KeyOf(1).CertifySelf("s1", DateTimeOffset.UtcNow));
        using var connection = new ServerConnection(cluster.Streets.AddressOf(1, 0), cluster.KeyOf(0).PublicKey, certificate.Certificate);
        using var call = new V1.Institution.InstitutionClient(connection.Control).Speak();

        var refusal = await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext());

        Assert.Equal(StatusCode.FailedPrecondition, refusal.StatusCode);
        Assert.EndsWith("your site states none. Upgrade DemoFl at your site.", refusal.Status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Coordinator_ThatDies_IsReplacedAndNoNodeIsStartedAgain()
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 5);
        await cluster.Servers[0].AgreesOnAsync(2);
        int dead = cluster.Coordinator;
        await cluster.Servers[dead].StopAsync();

        int[] left = [.. Enumerable.Range(0, 3).Where(s => s != dead)];
        await cluster.CompleteAsync(left);
        Assert.All(left, s => cluster.AssertMoved(s, rounds: 5));
        Assert.All(await Task.WhenAll(cluster.Nodes.Select(n => n.Completion)), o => Assert.True(o.Succeeded));
    }

    /// <summary>Other nodes stand for those that have missed the end, because its first coordinator died.</summary>
    [Fact]
    public async Task Coordinator_ThatTakesOverAfterTheLastCommit_TellsTheNodesOfTheEnd()
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 1);
        await cluster.CompleteAsync(0, 1, 2);
        await Task.WhenAll(cluster.Servers.Select(server => server.StopAsync()));

        await cluster.StartAllAsync();
        cluster.Join(3);

        var outcomes = await Task.WhenAll(cluster.Nodes.Select(node => node.Completion)).WaitAsync(Timeouts.Hang);
        Assert.All(outcomes, outcome => Assert.True(outcome.Succeeded));
    }

    /// <summary>The nodes still reach the partitioned server and would otherwise stay until their next probe.</summary>
    [Fact]
    public async Task Coordinator_ThatIsPartitionedFromTheOthers_SendsItsNodesAway()
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 10_000);
        await cluster.Servers[0].AgreesOnAsync(2);
        cluster.Streets.CutOff(cluster.Coordinator);

        var moves = await Task.WhenAll(cluster.Nodes.Select(n => n.Events.WhenAsync<NodeEvent.Joined>(e => e.Left is not null)));
        Assert.Contains("The server ended the stream", moves.Select(m => m.Reason));
    }

    /// <summary>Uploads survive failover: their sum is replicated to a majority before any leader is asked for its own.</summary>
    [Fact]
    public async Task Coordinator_ThatDiesWhileARoundCloses_LeavesTheRoundToTheNext()
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 4, nodes: 4);
        int dead = await StrikeAsync(cluster, RoundStage.Releasing);
        await cluster.Servers[dead].StopAsync();
        int[] left = [.. Enumerable.Range(0, 3).Where(s => s != dead)];
        await cluster.CompleteAsync(left);
        Assert.Equal([1, 2, 3, 4], cluster.Servers[left[0]].Events.All.OfType<ClusterEvent.RoundAgreed>().Select(e => (int)e.Round.Value));
        cluster.AssertMoved(left[0], rounds: 4);
    }

    /// <summary>The sum or model is on their disks, but no server knows yet that it is committed.</summary>
    [Theory]
    [InlineData(RoundStage.Releasing)]
    [InlineData(RoundStage.Committing)]
    internal async Task All_StoppedWhileARoundCloses_FinishItWhenTheyAreStartedAgain(RoundStage stage)
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 4, nodes: 4);
        await StrikeAsync(cluster, stage);
        await Task.WhenAll(cluster.Servers.Select(s => s.StopAsync()));
        await cluster.StartAllAsync();
        await cluster.CompleteAsync(0, 1, 2);
        Assert.Equal(
            [2, 3, 4],
            cluster.Servers[0].Events.All.OfType<ClusterEvent.RoundAgreed>().Select(e => (int)e.Round.Value).Distinct().Where(r => r > 1)
        );
        cluster.AssertMoved(0, rounds: 4);
    }

    /// <summary>It follows the others again, and when the coordinator dies, it is needed for a majority.</summary>
    [Fact]
    public async Task Server_ThatLostItsDisk_CatchesUpAndCounts()
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 40);
        await cluster.Servers[0].AgreesOnAsync(2);
        int coordinator = cluster.Coordinator,
            emptied = (coordinator + 1) % 3;
        await cluster.Servers[emptied].StopAsync();
        Directory.Delete(cluster.Servers[emptied].Folder, recursive: true);
        await cluster.StartAsync(emptied);
        ulong seen = cluster.Servers[coordinator].Events.All.OfType<ClusterEvent.RoundAgreed>().Max(e => e.Round.Value);
        await cluster.Servers[emptied].AgreesOnAsync(seen + 2);
        await cluster
            .Servers[emptied]
            .Events.WhenAsync<ClusterEvent.Counts>(_ => cluster.Servers[emptied].Events.All.OfType<ClusterEvent.Counts>().Count() == 2);

        await cluster.Servers[coordinator].StopAsync();
        int[] left = [.. Enumerable.Range(0, 3).Where(s => s != coordinator)];
        await cluster.CompleteAsync(left);
        Assert.Equal(
            File.ReadAllBytes(cluster.Servers[left[0]].Server.NewestCheckpoint!),
            File.ReadAllBytes(cluster.Servers[left[1]].Server.NewestCheckpoint!)
        );
    }

    [Fact]
    public async Task Server_RestoredFromAnOlderCopy_ReportsItAndCatchesUp()
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 100_000);
        await Task.WhenAll(cluster.Servers.Select(s => s.AgreesOnAsync(2)));
        int index = (cluster.Coordinator + 1) % 3;
        var server = cluster.Servers[index];
        var coordinator = cluster.Servers[cluster.Coordinator];
        await server.StopAsync();
        ulong disk = StoredDiskId();
        var copy = Directory.GetFiles(server.Folder, "*", SearchOption.AllDirectories).ToDictionary(path => path, File.ReadAllBytes);
        await RejoinAsync();
        await server.StopAsync();
        Array.ForEach(Directory.GetFiles(server.Folder, "*", SearchOption.AllDirectories), File.Delete);
        foreach (var (path, content) in copy)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllBytesAsync(path, content);
        }

        await RejoinAsync();

        var rollback = Assert.Single(server.Events.All.OfType<ClusterEvent.RolledBack>());
        Assert.True(rollback.Stored < rollback.Acknowledged);
        await server.Events.WhenAsync<ClusterEvent.Counts>(_ => server.Events.All.OfType<ClusterEvent.Counts>().Count() == 2);
        await server.StopAsync();
        Assert.NotEqual(disk, StoredDiskId());

        ulong StoredDiskId()
        {
            string path = Directory.GetFiles(server.Folder, "agreement", SearchOption.AllDirectories).Single();
            var (journal, records) = DemoFl.Coordinator.Storage.Journal.Open(path);
            journal.Dispose();
            return records[0].RunCreated.Disk;
        }

        async Task RejoinAsync()
        {
            await cluster.StartAsync(index);
            await FollowAsync();

            // One batch can bring all those rounds, and a rollback shows only if the coordinator has had an acknowledgement.
            await FollowAsync();
        }

        Task FollowAsync() => server.AgreesOnAsync(coordinator.Events.All.OfType<ClusterEvent.RoundAgreed>().Max(e => e.Round.Value) + 2);
    }

    [Fact]
    public async Task All_StoppedAndStartedAgain_ResumeWithWhatTheyHadCommitted()
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 12);
        await cluster.Servers[0].AgreesOnAsync(3);
        await Task.WhenAll(cluster.Servers.Select(s => s.StopAsync()));
        await cluster.StartAllAsync();
        await cluster.CompleteAsync(0, 1, 2);
        cluster.AssertMoved(0, rounds: 12);
    }

    /// <summary>Operator commands survive failover: removed nodes stay out, and a paused run stays paused.</summary>
    [Fact]
    public async Task Coordinator_ThatDies_LeavesWhatItsOperatorsSaidToTheNext()
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 500);
        cluster.Join(1);
        await cluster.Servers[0].AgreesOnAsync(2);
        await cluster.OperateAsync($"remove/{cluster.Nodes[3].Id.Value}");
        await cluster.OperateAsync("hold");
        int dead = cluster.Coordinator;
        await cluster.Servers[dead].StopAsync();
        int next = await await Task.WhenAny(
            Enumerable
                .Range(0, 3)
                .Where(s => s != dead)
                .Select(async s =>
                {
                    await cluster.Servers[s].Events.WhenAsync<ClusterEvent.Follows>(e => e.IsSelf);
                    return s;
                })
        );

        var refused = await Assert.ThrowsAsync<NodeRefusedException>(() => cluster.Nodes[3].Completion.WaitAsync(Timeouts.Hang));
        Assert.Contains("an operator has removed it", refused.Message, StringComparison.Ordinal);
        await cluster.ShowsAsync(next, "Held");
        Assert.Empty(cluster.Servers[next].Coordinated.All.OfType<CoordinatorEvent.RoundStarted>());
        await cluster.OperateAsync("go-on");
        await cluster.Servers[next].Coordinated.WhenAsync<CoordinatorEvent.RoundStarted>();
    }

    [Fact]
    public async Task Run_EndedByItsOperator_EndsAtAllAndContinuesWhenTheyAreStartedAgain()
    {
        await using var cluster = await ServerCluster.StartAsync(3, rounds: 12);
        await cluster.Servers[0].AgreesOnAsync(2);
        await cluster.OperateAsync("end");
        foreach (var server in cluster.Servers)
        {
            Assert.False((await server.Server.Completion).Succeeded);
            Assert.True(server.Server.IsStopped);
        }

        await Task.WhenAll(cluster.Servers.Select(s => s.StopAsync()));
        await cluster.StartAllAsync();
        await cluster.CompleteAsync(0, 1, 2);
        cluster.AssertMoved(0, rounds: 12);

        // Restarted servers report the same outcome.
        await Task.WhenAll(cluster.Servers.Select(s => s.StopAsync()));
        await cluster.StartAllAsync();
        await cluster.CompleteAsync(0, 1, 2);
    }

    /// <summary>The run keeps its id and its model, and the others copy it.</summary>
    [Fact]
    public async Task OneServer_BecomesThreeAndOneAgain_KeepsItsRun()
    {
        await using var cluster = ServerCluster.Of(3, rounds: 200);
        var watched = new RunLog();
        RunId run;
        await using (var alone = await Server.StartAsync(cluster.Alone(1), cluster.Job, watched, _ => { }))
        {
            run = alone.Run;
            cluster.JoinAt([alone.Address], 3);
            await watched.Events.WhenAsync<CoordinatorEvent.Committed>(e => e.Round.Value >= 3);
        }

        cluster.With = s => s with { Resume = true };
        await cluster.StartAllAsync();
        cluster.Join(3);
        await cluster.Servers[0].AgreesOnAsync(6);
        Assert.All(cluster.Servers, s => Assert.Equal(run, s.Server.Run));

        await Task.WhenAll(cluster.Servers.Select(s => s.StopAsync()));
        int furthest = cluster.Furthest;
        await using (var again = await Server.StartAsync(cluster.Alone(furthest) with { Resume = true }, cluster.Job, watched, _ => { }))
        {
            Assert.Equal(run, again.Run);
            int seen = watched.Events.All.Count;
            await watched.Events.WhenAsync<CoordinatorEvent.Committed>(e => watched.Events.All.Count > seen + 20);
        }

        // The cluster lacks the rounds committed standalone and must not overwrite them.
        for (int attempt = 0; attempt < 2; attempt++)
        {
            var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => cluster.StartAsync(furthest));
            Assert.Contains("it continued standalone", refusal.Message, StringComparison.Ordinal);
        }
    }

    /// <summary>Kills the coordinator when round 2 reaches a stage.</summary>
    private static async Task<int> StrikeAsync(ServerCluster cluster, RoundStage stage)
    {
        var struck = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (var (server, i) in cluster.Servers.Select((s, i) => (s, i)))
        {
            server.Meanwhile = happened =>
            {
                if (
                    happened is CoordinatorEvent.StageReached { Round.Value: 2 } reached
                    && reached.Stage == stage
                    && struck.TrySetResult(i)
                )
                {
                    throw new InvalidOperationException("struck");
                }
            };
        }

        int dead = await struck.Task.WaitAsync(Timeouts.Hang);
        await Assert.ThrowsAsync<IOException>(() => cluster.Servers[dead].Server.Completion);
        return dead;
    }
}
