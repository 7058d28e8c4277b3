using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Relay.Jobs;
using static DemoFl.Institution.Tests.Servers.ServiceClusterTests;

namespace DemoFl.Institution.Tests.Servers;

/// <summary>A cluster keeps a project whose proposal is deleted, for as long as the project lasts.</summary>
[Long]
public sealed class ClusterProjectTests
{
    private static readonly DateOnly Past = new(2001, 1, 1);

    [Fact]
    public async Task Project_WhoseProposalIsDeleted_SurvivesRetentionAFailoverAndARestart()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        cluster.With = settings => settings with { KeptJobs = 1 };
        var store = JobStore.Open(cluster.Alone(0).Folder);
        Propose(store, number: 1, DateOnly.MaxValue);
        Propose(store, number: 2, Past);
        Propose(store, number: 3, Past);
        await cluster.StartAllAsync();
        int first = await CoordinatorAsync(cluster);
        await UntilAsync(() => cluster.Servers.All(server => Has(server, 1) && Has(server, 3) && !Has(server, 2)));

        await cluster.AskAsync(cluster.Servers[first].Address!, (c, o) => c.DeleteAsync(new JobNumber { Number = 1 }, o));
        await cluster.AskAsync(cluster.Servers[first].Address!, (c, o) => c.DeleteAsync(new JobNumber { Number = 3 }, o));
        await cluster.Servers[first].StopAsync();
        await RequireOnlyTheProjectAsync(cluster);

        await Task.WhenAll(cluster.Servers.Select(server => server.StopAsync()));
        await cluster.StartAllAsync();
        await RequireOnlyTheProjectAsync(cluster);
    }

    [Fact]
    public async Task Proposal_DeletedBeforeItsProjectEnded_IsRemovedAfterwards()
    {
        await using var cluster = ServerCluster.Taking(3, new StubDesk());
        var store = JobStore.Open(cluster.Alone(0).Folder);
        Propose(store, number: 1, DateOnly.MaxValue);
        Propose(store, number: 2, Past);
        Array.ForEach(store.All, job => store.Take(new JobEntry(job) { IsDeleted = true }));

        await cluster.StartAllAsync();

        await UntilAsync(() => cluster.Servers.All(server => Has(server, 1) && !Has(server, 2)));
        await RequireOnlyTheProjectAsync(cluster);
    }

    private static bool Has(OneOfServers server, int job) => File.Exists(Path.Combine(server.Folder, $"jobs/000{job}/inputs/project.json"));

    private static async Task RequireOnlyTheProjectAsync(ServerCluster cluster)
    {
        var address = cluster.Servers[await CoordinatorAsync(cluster)].Address!;
        Assert.Empty((await cluster.AskAsync(address, (c, o) => c.ListAsync(new JobListRequest(), o))).Jobs);
        var entries = await cluster.AskAsync(address, ListProjects);
        Assert.Equal(1u, Assert.Single(entries.Skip(1)).Number);
    }

    private static AsyncUnaryCall<List<ProjectEntry>> ListProjects(V1.Jobs.JobsClient jobs, CallOptions options)
    {
        var call = jobs.Projects(new ProjectsRequest(), options);
        var entries = call.ResponseStream.ReadAllAsync().ToListAsync().AsTask();
        return new(entries, call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    /// <summary>Stores a finished proposal in the folder of a server that has not started.</summary>
    private static void Propose(JobStore store, uint number, DateOnly ends)
    {
        var scope = new ProjectScope(["ada"], [ProjectWork.Training], [], ends, Risk.Low, FreeArguments: false, new ProjectCounts());
        var terms = new ProjectTerms($"trial{number}", "A trial", ["a", "b", "c"], 3, 3, "", Schema: null, Where: null, scope);
        string path = Path.Combine(store.FolderOf(number), JobInput.Project.Name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, terms.Text);
        var job = new JobEntry
        {
            Number = number,
            State = JobState.Succeeded,
            EndedUnixMs = number,
            Settings = { ["task"] = ProjectTerms.Key, [ProjectTerms.Key] = terms.Name },
            Inputs = { JobInput.Project.Describe(path) },
        };
        store.Take(job);
    }
}
