using System.Text.Json.Nodes;
using DemoFl.Coordinator.Reports;
using DemoFl.Relay.Cluster;
using DemoFl.Relay.Jobs;
using Google.Protobuf;

namespace DemoFl.Institution.Tests.Servers;

/// <summary>A job service cluster neither loses nor repeats a job when a server crashes.</summary>
[Long]
public sealed class ServiceClusterTests
{
    [Fact]
    public async Task Job_WhoseCoordinatorDies_ContinuesAtTheNextAndTheOneBehindItFollows()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        await cluster.StartAllAsync();
        int first = await CoordinatorAsync(cluster);
        await SubmitAsync(cluster, first, "long", rounds: 12);
        await SubmitAsync(cluster, first, "short", rounds: 2);
        cluster.Join(3);
        await cluster.Servers[first].AgreesOnAsync(3);
        await cluster.Servers[first].StopAsync();

        int next = await CoordinatorAsync(cluster);
        await EndedAsync(cluster, next, 1);
        cluster.Join(3);
        await EndedAsync(cluster, next, 2);
        await cluster.StartAsync(first);

        // The new coordinator's report includes its predecessor's rounds. A round that was open at the failover uses up its number.
        var report = RunReport.Read(Path.Combine(cluster.Servers[next].Folder, "jobs/0001/report.json"))!;
        ulong last = report.Rounds[^1].Round;
        Assert.Equal((true, 1ul), (report.Succeeded, report.Rounds[0].Round));
        Assert.InRange(last, 12ul, 13ul);
        foreach (var server in cluster.Servers)
        {
            await HasAsync(server, $"jobs/0001/checkpoints/round-{last:000000}.safetensors");
            await HasAsync(server, "jobs/0002/checkpoints/round-000002.safetensors");
        }

        foreach (var server in cluster.Servers)
        {
            await ListsAsync(server.Server.Pages!, "1 done 12/12, 2 done 2/2");
        }

        var jobs = (await cluster.AskAsync(cluster.Servers[next].Address!, (c, o) => c.ListAsync(new JobListRequest(), o))).Jobs;
        Assert.Equal([("long", JobState.Succeeded), ("short", JobState.Succeeded)], jobs.Select(j => (j.Name, j.State)));
    }

    [Fact]
    public async Task PrivateDefault_OfOneServer_HidesTheJobAtEveryServerThroughAFailover()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        cluster.With = settings => settings with { HasPrivateJobs = settings.Folder.EndsWith("s0", StringComparison.Ordinal) };
        await cluster.StartAllAsync();
        int first = await CoordinatorAsync(cluster);
        await SubmitAsync(cluster, first, "SECRET", rounds: 73_519);
        cluster.Join(3);
        await cluster.Nodes[0].Events.WhenAsync<Protocol.NodeEvent.Joined>();
        await cluster.Servers[first].StopAsync();
        await cluster.Nodes[0].Events.WhenAsync<Protocol.NodeEvent.Joined>(joined => joined.Left is not null);

        using var stranger = new HttpClient();
        using var administrator = new HttpClient();
        administrator.DefaultRequestHeaders.Authorization = new("Bearer", ServerCluster.OperatorsToken);
        foreach (var server in cluster.Servers.Where(server => server.IsUp))
        {
            foreach (string route in (string[])["status.json", "console.json"])
            {
                var page = new Uri(server.Server.Pages!, route);
                Assert.Matches(": ?73519[, ]", await administrator.GetStringAsync(page));
                Assert.DoesNotMatch(": ?73519[, ]|SECRET", await stranger.GetStringAsync(page));
            }
        }

        Assert.Contains(cluster.Log, line => line.Text.Contains("--private-jobs is missing at", StringComparison.Ordinal));
    }

    /// <summary>Every server must be able to resume the job after failover.</summary>
    [Fact]
    public async Task Submit_JobThatAnotherServerCouldNotHold_IsRefusedAndNamesIt()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        await cluster.StartAllAsync();
        int coordinator = await CoordinatorAsync(cluster);
        var refusal = await Assert.ThrowsAsync<RpcException>(() =>
            SubmitAsync(cluster, coordinator, "job", rounds: 1, file: folder["nowhere"])
        );
        Assert.Equal(StatusCode.InvalidArgument, refusal.StatusCode);

        int other = (coordinator + 1) % 3;
        var elsewhere = await Assert.ThrowsAsync<RpcException>(() => SubmitAsync(cluster, other, "job", rounds: 1));
        Assert.Equal(StatusCode.Unavailable, elsewhere.StatusCode);
        Assert.Contains($"s{coordinator} coordinates", elsewhere.Status.Detail, StringComparison.Ordinal);
    }

    /// <summary>A standalone server brings its jobs into the cluster, and the active one resumes.</summary>
    [Fact]
    public async Task OneServerThatTakesJobs_BecomesThreeAndOneAgain_KeepsThem()
    {
        var desk = new StubDesk();
        await using var cluster = ServerCluster.Taking(3, desk);
        await using (var alone = await JobServer.StartAsync(cluster.Alone(1), desk, _ => { }))
        {
            await SubmitAsync(cluster, alone.Address, "short", rounds: 1);
            await SubmitAsync(cluster, alone.Address, "long", rounds: 400);
            cluster.JoinAt([alone.Address], 3);
            await UntilAsync(() => StateOf(cluster.Alone(1).Folder, 1) == JobState.Succeeded);
            cluster.JoinAt([alone.Address], 3);
            await UntilAsync(() => File.Exists(Path.Combine(cluster.Alone(1).Folder, "jobs/0002/checkpoints/round-000003.safetensors")));
        }

        await cluster.StartAllAsync();
        int coordinator = await CoordinatorAsync(cluster);
        cluster.Join(3);
        await cluster.Servers[0].AgreesOnAsync(6);
        Assert.True(cluster.Servers[0].Events.All.OfType<ClusterEvent.RoundAgreed>().First().Round.Value > 3);
        Assert.All(cluster.Servers, s => Assert.Equal(JobState.Succeeded, StateOf(s.Folder, 1)));
        await HasAsync(cluster.Servers[0], "jobs/0001/checkpoints/round-000001.safetensors");

        await Task.WhenAll(cluster.Servers.Select(s => s.StopAsync()));
        await using var again = await JobServer.StartAsync(cluster.Alone(2), desk, _ => { });
        await UntilAsync(() => StateOf(cluster.Alone(2).Folder, 2) == JobState.Running);
    }

    [Fact]
    public async Task Jobs_TooManyForALogSnapshot_ReachEveryServerWithTheirFiles()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        var store = JobStore.Open(cluster.Alone(1).Folder);
        for (uint number = 1; number <= 5; number++)
        {
            store.Take(
                new JobEntry
                {
                    Number = number,
                    State = JobState.Succeeded,
                    Reason = new string('x', ReplicatedRun.MaxJobsBytes / 2),
                }
            );
            await File.WriteAllTextAsync(Path.Combine(store.FolderOf(number), "result.txt"), $"result {number}");
        }

        store.Remove(5);
        await cluster.StartAllAsync();
        int coordinator = await CoordinatorAsync(cluster);
        foreach (var server in cluster.Servers)
        {
            await Task.WhenAll(Enumerable.Range(1, 4).Select(number => HasAsync(server, $"jobs/000{number}/result.txt")));
            Assert.Equal("result 1", await File.ReadAllTextAsync(Path.Combine(server.Folder, "jobs/0001/result.txt")));
        }

        await cluster.AskAsync(cluster.Servers[coordinator].Address!, (c, o) => c.DeleteAsync(new JobNumber { Number = 1 }, o));
        await UntilAsync(() => !cluster.Servers.Any(server => Directory.Exists(Path.Combine(server.Folder, "jobs/0001"))));
        Assert.Equal(6u, (await SubmitAsync(cluster, coordinator, "next", rounds: 1)).Number);

        var (status, refusal) = await cluster.OperateAtAsync((coordinator + 1) % 3, "delete/2");
        Assert.Equal(503, status);
        Assert.Contains($"Use the console of s{coordinator}", refusal, StringComparison.Ordinal);
        await cluster.OperateAsync("delete/2");
        await UntilAsync(() => !cluster.Servers.Any(server => Directory.Exists(Path.Combine(server.Folder, "jobs/0002"))));
    }

    [Fact]
    public async Task Server_ThatCannotLoadTheRunningJob_StartsAndKeepsTheMajority()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        await cluster.StartAllAsync();
        int coordinator = await CoordinatorAsync(cluster);
        int restarted = (coordinator + 1) % 3;
        int lost = (coordinator + 2) % 3;
        await SubmitAsync(cluster, coordinator, "job", rounds: 3, folder.Write("data", ""));
        await Task.WhenAll(cluster.Servers.Select(server => HasAsync(server, "jobs/0001/journal")));
        File.Delete(folder["data"]);
        await cluster.Servers[restarted].StopAsync();
        await cluster.StartAsync(restarted);
        await SubmitAsync(cluster, coordinator, "shows that it has caught up", rounds: 1);
        await HasAsync(cluster.Servers[restarted], "jobs/0002/job.json");
        await cluster.AskAsync(cluster.Servers[coordinator].Address!, (c, o) => c.StopAsync(new JobNumber { Number = 2 }, o));
        await cluster.Servers[lost].StopAsync();

        cluster.Join(3);
        await EndedAsync(cluster, restarted, 1);
        await HasAsync(cluster.Servers[restarted], "jobs/0001/checkpoints/round-000003.safetensors");
    }

    [Fact]
    public async Task Server_WithDamagedFiles_StartsAndRepairsThemFromItsPeers()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        await cluster.StartAllAsync();
        int coordinator = await CoordinatorAsync(cluster);
        int hurt = (coordinator + 1) % 3;
        foreach (uint job in (uint[])[1, 2, 3])
        {
            await SubmitAsync(cluster, coordinator, "job", rounds: 1);
            await HasAsync(cluster.Servers[hurt], $"jobs/000{job}/journal");
            if (job < 3)
            {
                await cluster.AskAsync(cluster.Servers[coordinator].Address!, (c, o) => c.StopAsync(new JobNumber { Number = job }, o));
            }
        }

        await cluster.Servers[hurt].StopAsync();
        string PathOf(string file) => Path.Combine(cluster.Servers[hurt].Folder, "jobs", file);
        byte[] events = await File.ReadAllBytesAsync(PathOf("0001/events.jsonl"));
        foreach (string file in (string[])["0001/events.jsonl", "0001/journal", "0002/job.json", "0003/journal"])
        {
            await File.WriteAllTextAsync(PathOf(file), "{ \"cut");
        }

        await cluster.StartAsync(hurt);

        await UntilAsync(() =>
            File.ReadAllBytes(PathOf("0001/events.jsonl")).SequenceEqual(events) && !File.Exists(PathOf("0001/journal"))
        );
        await UntilAsync(() => File.ReadAllText(PathOf("0002/job.json")).Contains("STOPPED", StringComparison.Ordinal));
        cluster.Join(3);
        await EndedAsync(cluster, hurt, 3);
        Assert.Equal(1, RunProgress.Replay(Journal.Peek(PathOf("0003/journal")).Records, "").CommittedRounds);

        // Damage while the server runs is repaired when the file is read.
        await File.WriteAllTextAsync(PathOf("0001/events.jsonl"), "{}\n");
        await cluster.AskAsync(cluster.Servers[hurt].Address!, (c, o) =>
        {
            var call = c.Follow(new JobNumber { Number = 1 }, o);
            return new AsyncUnaryCall<bool>(
                call.ResponseStream.MoveNext(),
                call.ResponseHeadersAsync,
                call.GetStatus,
                call.GetTrailers,
                call.Dispose
            );
        });
        Assert.Equal(events, await File.ReadAllBytesAsync(PathOf("0001/events.jsonl")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Resume_AtTheNextCoordinator_ContinuesFromTheLastCommit(bool afterAnotherJob)
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        await cluster.StartAllAsync();
        int first = await CoordinatorAsync(cluster);
        await SubmitAsync(cluster, first, "stopped", rounds: 3);
        var third = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.Join(3, () => new StubTrainer(
                async (spec, _, cancellation) =>
                {
                    if (spec.Round.Value == 3)
                    {
                        third.TrySetResult();
                        await Task.Delay(Timeout.Infinite, cancellation);
                    }

                    return StubTrainer.Result(100);
                }
            ));
        await third.Task.WaitAsync(Timeouts.Hang);
        await cluster.AskAsync(cluster.Servers[first].Address!, (c, o) => c.StopAsync(new JobNumber { Number = 1 }, o));
        await UntilAsync(() => cluster.Servers.All(server => StateOf(server.Folder, 1) == JobState.Stopped));
        await Task.WhenAll(cluster.Nodes.Select(node => node.StopAsync()));
        if (afterAnotherJob)
        {
            await SubmitAsync(cluster, first, "other", rounds: 1);
            cluster.Join(3);
            await EndedAsync(cluster, first, 2);
        }

        await cluster.Servers[first].StopAsync();
        int next = await CoordinatorAsync(cluster);
        await cluster.AskAsync(cluster.Servers[next].Address!, (c, o) => c.ResumeAsync(new JobNumber { Number = 1 }, o));
        cluster.Join(3);
        await EndedAsync(cluster, next, 1);
        await cluster.StartAsync(first);
        await EndedAsync(cluster, first, 1);
        await Task.WhenAll(cluster.Servers.Select(server => HasAsync(server, "jobs/0001/checkpoints/round-000004.safetensors")));
        var report = RunReport.Read(Path.Combine(cluster.Servers[next].Folder, "jobs/0001/report.json"))!;
        Assert.Equal((true, 4ul), (report.Succeeded, report.Rounds[^1].Round));
    }

    [Fact]
    public async Task Resume_WhileAServerHasNotBeenReached_QueuesTheJob()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        await cluster.StartAllAsync();
        int first = await CoordinatorAsync(cluster);
        await SubmitAsync(cluster, first, "stopped", rounds: 3);
        await cluster.AskAsync(cluster.Servers[first].Address!, (c, o) => c.StopAsync(new JobNumber { Number = 1 }, o));
        await UntilAsync(() => cluster.Servers.All(server => StateOf(server.Folder, 1) == JobState.Stopped));
        await Task.WhenAll(cluster.Servers.Select(server => server.StopAsync()));
        await cluster.StartAsync(0);
        await cluster.StartAsync(1);

        var coordinator = cluster.Servers[await CoordinatorAsync(cluster)].Address!;
        var job = await cluster.AskAsync(coordinator, (c, o) => c.ResumeAsync(new JobNumber { Number = 1 }, o));

        Assert.Equal(JobState.Waiting, job.State);
    }

    /// <summary>Waits for a coordinator and returns its index.</summary>
    internal static async Task<int> CoordinatorAsync(ServerCluster cluster)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        while (true)
        {
            foreach (int server in Enumerable.Range(0, cluster.Servers.Count).Where(s => cluster.Servers[s].IsUp))
            {
                try
                {
                    await cluster.AskAsync(cluster.Servers[server].Address!, (c, o) => c.ListAsync(new JobListRequest(), o));
                    return server;
                }
                catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable)
                {
                    await Task.Delay(20, late.Token);
                }
            }
        }
    }

    internal static Task<JobEntry> SubmitAsync(ServerCluster cluster, int server, string name, int rounds, string? file = null) =>
        SubmitAsync(cluster, cluster.Servers[server].Address!, name, rounds, file);

    private static Task<JobEntry> SubmitAsync(ServerCluster cluster, Uri server, string name, int rounds, string? file = null)
    {
        var submission = new JobSubmission { Name = name, Settings = { ["rounds"] = $"{rounds}" } };
        if (file is not null)
        {
            submission.Settings["file"] = file;
        }

        return cluster.AskAsync(server, (c, o) => Upload(c, submission, o));
    }

    private static AsyncUnaryCall<JobEntry> Upload(V1.Jobs.JobsClient jobs, JobSubmission submission, CallOptions options)
    {
        var call = jobs.Upload(options);

        // If the server has ended the call, its response says why.
        _ = call.RequestStream.WriteAsync(new JobUpload { Submission = submission });
        return new(call.ResponseAsync, call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    private static Task EndedAsync(ServerCluster cluster, int server, int job) =>
        UntilAsync(() => StateOf(cluster.Servers[server].Folder, job) == JobState.Succeeded);

    private static Task HasAsync(OneOfServers server, string file) => UntilAsync(() => File.Exists(Path.Combine(server.Folder, file)));

    /// <summary>Waits until a server's page has these jobs.</summary>
    private static async Task ListsAsync(Uri pages, string jobs)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        using var browser = new HttpClient();
        string? listed = null;
        while (listed != jobs)
        {
            var frame = JsonNode.Parse(await browser.GetStringAsync(new Uri(pages, "console.json"), late.Token))!;
            listed = string.Join(", ", frame["jobs"]!.AsArray().Select(j => $"{j!["number"]} {j["state"]} {j["committed"]}/{j["wanted"]}"));
        }
    }

    internal static JobState StateOf(string folder, int job) =>
        Path.Combine(folder, $"jobs/{job:0000}/job.json") is var path && File.Exists(path)
            ? new JsonParser(JsonParser.Settings.Default.WithIgnoreUnknownFields(true)).Parse<JobEntry>(File.ReadAllText(path)).State
            : JobState.Unspecified;

    internal static async Task UntilAsync(Func<bool> isSo)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        while (!isSo())
        {
            await Task.Delay(20, late.Token);
        }
    }
}
