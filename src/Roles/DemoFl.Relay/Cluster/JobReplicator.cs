using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Relay.Cluster;

/// <inheritdoc cref="IJobReplicator"/>
internal sealed class JobReplicator(ClusterSettings settings, StagedFiles staged, TimeProvider clock) : IJobReplicator
{
    private volatile Group? _group;
    private CancellationToken _whileElected = new(canceled: true);

    /// <summary>Time allowed for a server to load a job's files.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Time allowed for a new coordinator to apply its predecessor's entries, and for a new cluster to bootstrap.</summary>
    private static readonly TimeSpan Takeover = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(20);

    public async Task RequireCoordinatorAsync(CancellationToken cancellation)
    {
        var group = _group ?? throw new RpcException(new Status(StatusCode.Unavailable, "This server is still starting. Try again."));
        for (long began = clock.GetTimestamp(); _whileElected.IsCancellationRequested; await Task.Delay(LookAgain, clock, cancellation))
        {
            bool isElected = group.Loop.Coordinator == settings.Self!.Id;
            if (!isElected || clock.GetElapsedTime(began) > Takeover)
            {
                const string Incomplete = "The cluster's first start needs all servers connected. Start the remaining servers.";
                throw isElected && !group.Follower.HasBegun
                    ? new RpcException(new Status(StatusCode.Unavailable, Incomplete))
                    : group.Here.Absence();
            }
        }
    }

    /// <summary>Attaches the cluster's components.</summary>
    public void Meet(Group group) => _group = group;

    /// <summary>Accepts changes until the token is cancelled.</summary>
    public void Lead(CancellationToken whileElected) => _whileElected = whileElected;

    /// <exception cref="IOException">There is no room for another job, or a file cannot be staged.</exception>
    public Task CommitAsync(JobEntry job, IReadOnlyList<JobFileInfo> files, string source)
    {
        var store = _group!.Store;
        var whileElected = _whileElected;
        var known = store.Find(job.Number);
        bool entersQueue = known is null || (JobStore.IsOver(known) && !JobStore.IsOver(job));
        if (entersQueue && !HasRoomFor(job, store))
        {
            throw new IOException("the cluster's job queue is full. Submit it again when some jobs have finished.");
        }

        var changed = files.FirstOrDefault(file => !staged.TryCopy(LargeFile.Of(job.Number, file), source));

        // Copying takes time, and after a failover the change would be based on a stale state.
        whileElected.ThrowIfCancellationRequested();
        return changed is null
            ? AgreeAsync(new ClusterNote { Job = JobCatalog.Shared(job), Files = { files } })
            : throw new IOException($"{Path.Combine(source, changed.Name)} changed while it was being stored.");
    }

    public bool HasRun(uint number) => _group!.Catalog.SuspendedRun(number).Count > 0;

    public Task DeleteAsync(uint number) => AgreeAsync(new ClusterNote { JobDeleted = number });

    public Task<bool> FetchAsync(JobEntry job, IEnumerable<JobFileInfo> files, CancellationToken cancellation) =>
        _group?.CatchUp.FetchAsync(job, files, cancellation) ?? Task.FromResult(false);

    public async Task<string?> ObjectionAsync(JobSubmission job, CancellationToken cancellation)
    {
        var requests = _group!.Others.Reached.Select(server => ObjectionAsync(server, job, cancellation));
        string?[] objections = await Task.WhenAll(requests);
        return objections.FirstOrDefault(objection => objection is not null);
    }

    private static bool HasRoomFor(JobEntry job, JobStore store)
    {
        var unfinished = store.All.Where(stored => !JobStore.IsOver(stored));
        int bytes = unfinished.Append(job).Sum(queued => queued.CalculateSize());
        return bytes <= ReplicatedRun.MaxJobsBytes / 2;
    }

    /// <summary>Asks one server to validate a job. An unreachable server does not object; it loads the job when it returns.</summary>
    private async Task<string?> ObjectionAsync(NodeId server, JobSubmission job, CancellationToken cancellation)
    {
        try
        {
            var client = new V1.Institution.InstitutionClient(new GuardedInvoker(_group!.Others.LinkTo(server).Connection.Control));
            var answer = await client.ConsiderAsync(job, deadline: DateTime.UtcNow + Patience, cancellationToken: cancellation);
            return answer.Reason.Length == 0 ? null : $"{_group.Follower.Members.NameOf(server)} cannot run this job: {answer.Reason}";
        }
        catch (RpcException e) when (e.StatusCode is StatusCode.Unavailable or StatusCode.DeadlineExceeded)
        {
            return null;
        }
    }

    private Task AgreeAsync(ClusterNote note) => _group!.Loop.AgreeAsync(new Agreement.Noted(note.ToByteArray()));

    internal sealed record Group(
        ConsensusLoop Loop,
        PeerNetwork Others,
        ClusterFollower Follower,
        CurrentRun Here,
        JobStore Store,
        JobCatalog Catalog,
        JobCatchUp CatchUp
    );
}
