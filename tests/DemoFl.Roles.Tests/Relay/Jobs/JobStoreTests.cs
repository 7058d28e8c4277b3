using DemoFl.Coordinator.Events;
using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Jobs;

/// <summary>No job is lost, run twice, or run before its turn.</summary>
public sealed class JobStoreTests : FolderTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);

    [Fact]
    public async Task Open_AfterACrash_ResumesTheRunningJobThenTheQueue()
    {
        var store = JobStore.Open(Folder.Path);
        await AddAsync(store, "done", "runs", "waits");
        using var stop = new CancellationTokenSource();
        await store.LeaveAsync((await store.NextAsync(stop)).Number, JobState.Succeeded, Ended("2 rounds committed"), Now);
        await store.NextAsync(stop);

        var again = JobStore.Open(Folder.Path);
        Assert.Equal(store.All, again.All);
        Assert.Equal("runs", (await again.NextAsync(stop)).Name);
        await again.LeaveAsync(2, JobState.Failed, Ended(""), Now);
        Assert.Equal("waits", (await again.NextAsync(stop)).Name);
        Assert.Equal(4u, (await again.AddAsync(new V1.JobEntry { Name = "new" }, source: null, Now)).Number);
    }

    [Fact]
    public async Task Stop_OfJobs_EndsTheOneThatRunsAndSkipsTheOneThatWaits()
    {
        var store = JobStore.Open(Folder.Path);
        await AddAsync(store, "first", "second", "third");
        using var first = new CancellationTokenSource();
        await store.NextAsync(first);

        Assert.Equal(JobState.Running, (await store.StopAsync(1, Now))!.State);
        Assert.True(first.IsCancellationRequested);
        Assert.Equal(JobState.Stopped, (await store.StopAsync(2, Now))!.State);
        await store.LeaveAsync(1, JobState.Stopped, Ended("stopped on request"), Now);

        using var second = new CancellationTokenSource();
        Assert.Equal("third", (await store.NextAsync(second)).Name);
        Assert.Equal("stopped on request", (await store.StopAsync(1, Now))!.Reason);
        Assert.False(second.IsCancellationRequested);
    }

    [Fact]
    public async Task Open_ChangedRecord_HasTheOtherJobsAndKeepsItsNumberUntilItIsDeleted()
    {
        await AddAsync(JobStore.Open(Folder.Path), "one", "two");
        string record = Folder["jobs", "0002", "job.json"];
        File.WriteAllText(record, File.ReadAllText(record).Replace("\"2\"", "\"3\"", StringComparison.Ordinal));
        File.Delete(Folder["jobs", "last-number"]);

        var store = JobStore.Open(Folder.Path);
        await AddAsync(store, "three");

        Assert.Equal([1u, 3u], store.All.Select(job => job.Number));
        Assert.True(await store.DeleteAsync(2));
        Assert.False(File.Exists(record));
    }

    [Fact]
    public async Task Add_AfterTheNewestJobsAreGone_UsesNoNumberAgain()
    {
        var store = JobStore.Open(Folder.Path);
        await AddAsync(store, "deleted", "removed by hand");
        Assert.False(await store.DeleteAsync(1));
        await store.StopAsync(1, Now);
        Assert.True(await store.DeleteAsync(1));
        Directory.Delete(store.FolderOf(2), recursive: true);

        var again = JobStore.Open(Folder.Path);
        await AddAsync(again, "new");
        Assert.Equal(3u, Assert.Single(again.All).Number);
    }

    [Fact]
    public async Task Add_RepeatedRequest_QueuesOneJob()
    {
        var store = JobStore.Open(Folder.Path);
        foreach (string request in (string[])["a", "b", "a", "", ""])
        {
            await store.AddAsync(new JobEntry { Request = request }, source: null, Now);
        }

        Assert.Equal(["a", "b", "", ""], store.All.Select(j => j.Request));
    }

    [Fact]
    public void Events_AfterATornLine_HaveWholeLinesOnly()
    {
        string path = Folder.Write("events.jsonl", "{}\n{\"event\":\"rou");
        Assert.Equal([("{}", 3L)], JobEventLog.Read(path, 0));
        using var log = new JobEventLog(Folder.Path);
        log.Write(new RunLine.Opaque("next", []));
        string[] lines = [.. JobEventLog.Read(path, 3).Select(read => read.Line)];
        Assert.Contains("events.jsonl is damaged", lines[0], StringComparison.Ordinal);
        Assert.Equal(["""{"event":"next"}"""], lines[1..]);
    }

    private static JobOutcome Ended(string reason) => new(Succeeded: false, reason, Checkpoint: null);

    private static async Task AddAsync(JobStore store, params string[] names)
    {
        foreach (string name in names)
        {
            await store.AddAsync(new V1.JobEntry { Name = name, Settings = { ["rounds"] = "2" } }, source: null, Now);
        }
    }
}
