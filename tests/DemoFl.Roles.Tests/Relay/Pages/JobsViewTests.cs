using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;

namespace DemoFl.Relay.Tests.Pages;

public sealed class JobsViewTests : FolderTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000);
    private static readonly Dictionary<string, string> Settings = new() { ["model"] = "mlp:32", ["rounds"] = "7" };

    [Fact]
    public async Task Jobs_FromTheFirstToTheLast_SayHowEachStands()
    {
        var store = JobStore.Open(Folder.Path);
        var view = new JobsView(store, _ => (3, 9));
        foreach (string name in new[] { "done", "runs", "waits" })
        {
            await store.AddAsync(new V1.JobEntry { Name = name, Settings = { Settings } }, source: null, Now);
        }

        using var stop = new CancellationTokenSource();
        await store.LeaveAsync(
            (await store.NextAsync(stop)).Number,
            JobState.Succeeded,
            new JobOutcome(true, "8 rounds committed", null) { Rounds = (8, 9) },
            Now
        );
        await store.NextAsync(stop);

        long at = Now.ToUnixTimeMilliseconds();
        Assert.Equal(
            [
                new JobRow(1, "done", "mlp:32", "done", 8, 9, at, at, "8 rounds committed"),
                new JobRow(2, "runs", "mlp:32", "runs", 3, 9, at, null, null),
                new JobRow(3, "waits", "mlp:32", "waits", 0, 7, at, null, null),
            ],
            view.Since(0).Rows
        );
    }

    [Fact]
    public async Task Since_AfterOneHasChanged_HasThatOneAlone()
    {
        var store = JobStore.Open(Folder.Path);
        var view = new JobsView(store, _ => null);
        await store.AddAsync(new V1.JobEntry { Name = "first", Settings = { Settings } }, source: null, Now);
        await store.AddAsync(new V1.JobEntry { Name = "second", Settings = { Settings } }, source: null, Now);
        long seen = view.LastChange;
        Assert.Empty(view.Since(seen).Rows);
        await store.StopAsync(2, Now);
        Assert.Equal("stopped", Assert.Single(view.Since(seen).Rows).State);
    }

    [Fact]
    public async Task Jobs_ThatAreLongOver_AreShownNoMore()
    {
        var store = JobStore.Open(Folder.Path);
        for (uint number = 1; number <= JobsView.MaxOver + 2; number++)
        {
            await store.AddAsync(new V1.JobEntry { Name = "job", Settings = { Settings } }, source: null, Now);
            await store.StopAsync(number, Now);
        }

        await store.AddAsync(new V1.JobEntry { Name = "waits", Settings = { Settings } }, source: null, Now);
        Assert.Equal(
            Enumerable.Range(3, JobsView.MaxOver + 1).Select(n => (uint)n),
            new JobsView(store, _ => null).Since(0).Rows.Select(r => r.Number)
        );
    }
}
