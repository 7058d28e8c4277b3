using System.Text;
using DemoFl.Relay.Backups;
using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Jobs;

/// <summary>The state of a refused query can hold the small counts for which it was refused.</summary>
[Slow]
public sealed class FailedQueryTests : FolderTests
{
    private const string State = "checkpoints/round-000002.state";
    private const string Sums = "three patients";

    [Theory]
    [InlineData(true, JobState.Failed, false)]
    [InlineData(true, JobState.Stopped, true)]
    [InlineData(false, JobState.Failed, true)]
    internal async Task Store_JobEnds_KeepsItsSumsUnlessItIsAFailedQuery(bool isQuery, JobState end, bool keeps)
    {
        var store = JobStore.Open(Folder["server"]);
        await store.AddAsync(new JobEntry { IsQuery = isQuery }, source: null, default);
        string folder = store.FolderOf(1);
        WriteState(folder);

        // As in release 3, the record lists the state.
        await store.ChangeAsync(1, job => new(job)
            {
                State = end,
                RoundsCommitted = 2,
                Results = { JobFolder.Describe(folder, State) },
            });
        Assert.Equal(keeps, File.Exists(Path.Combine(folder, State)));

        WriteState(folder);
        ServiceBackup.Create(Folder["server"], Folder["backup"]);
        Assert.Single(ServiceBackup.Verify(Folder["backup"]));
        Assert.Equal(keeps, File.ReadAllText(Folder["backup"], Encoding.Latin1).Contains(Sums, StringComparison.Ordinal));

        JobStore.Open(Folder["server"]);
        Assert.Equal(keeps, File.Exists(Path.Combine(folder, State)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Server_QueryEndsEarly_KeepsItsSumsOnlyIfStoppedAndResumesEitherWay(bool isStopped)
    {
        var job = Some.Job(Some.Rules(nodes: 1, rounds: 2) with { MaxConsecutiveAborts = 1 }) with
        {
            Traits = new("query", HasModel: false, RunsBetweenRounds: false),
        };
        await using var server = await TestServer.StartAsync(Folder.Path, job);
        var node = await server.JoinAsync("alice");
        await CommitAsync(node, 1);
        await node.ExpectAsync(frame => frame.Head?.Round == 2 ? frame : null);
        if (isStopped)
        {
            server.Server.Stop();
        }
        else
        {
            await node.SayAsync(new NodeMessage.Declined(new Round(2), "too few rows"));
        }

        await server.FinishAsync(succeeded: false);
        Assert.Equal(isStopped ? 1 : 0, Directory.GetFiles(Folder["checkpoints"]).Length);
        Assert.Equal(isStopped ? 1 : 0, JobFolder.ProgressIn(Folder.Path)!.CommittedRounds);

        await server.FellServerAsync();
        await server.StartServerAsync(settings => settings with { Resume = true });
        node = await server.JoinAsync("alice", node.Key);
        await CommitAsync(node, 3);
        await (isStopped ? Task.CompletedTask : CommitAsync(node, 4));
        await server.FinishAsync(succeeded: true);
    }

    [Theory]
    [InlineData(2u, JobState.Stopped)]
    [InlineData(0u, JobState.Failed)]
    internal async Task Service_CannotOpenAStoredQuery_KeepsItsCommittedSums(uint committed, JobState end)
    {
        var store = JobStore.Open(Folder.Path);
        await store.AddAsync(new JobEntry { IsQuery = true, RoundsCommitted = committed }, source: null, default);
        WriteState(store.FolderOf(1));

        // An unreadable journal is refused in the same way as a state that cannot be continued.
        File.WriteAllText(Path.Combine(store.FolderOf(1), RunFiles.Journal), "no journal");
        await using var service = await TestService.StartAsync(Folder.Path);

        Assert.Equal(end, (await service.UntilAsync(1, JobStore.IsOver)).State);
        Assert.Equal(committed > 0, File.Exists(Path.Combine(store.FolderOf(1), State)));
    }

    private static void WriteState(string folder)
    {
        Directory.CreateDirectory(Path.Combine(folder, RunFiles.Checkpoints));
        File.WriteAllText(Path.Combine(folder, State), Sums);
    }

    private static async Task CommitAsync(ScriptedNode node, ulong round)
    {
        await node.ExpectAsync(frame => frame.Head?.Round == round ? frame : null);
        await node.UploadAsync(round, new float[Some.Model.Layout.Length]);
        await node.ExpectAsync(frame => frame.RoundCommitted);
    }
}
