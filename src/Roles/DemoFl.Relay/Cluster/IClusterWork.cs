using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.Relay.Hosting;
using DemoFl.V1;

namespace DemoFl.Relay.Cluster;

/// <summary>A cluster's workload: a single run or a job queue. Thread-safe.</summary>
internal interface IClusterWork
{
    /// <summary>The identity that all servers must share.</summary>
    ClusterIdentity Purpose { get; }

    /// <summary>Loads the job of a run; null if the job is finished, or this server cannot load it now.</summary>
    ReplicatedJob? JobOf(uint number, RunCreated run);

    /// <summary>The job whose folder takes the large files of this number; null if they must be staged.</summary>
    ReplicatedJob? StorageOf(uint number);

    /// <summary>A job's run folder.</summary>
    string FolderOf(uint number);

    /// <summary>Whether a job is deleted, or finished with its results listed. It then needs no more files from the log.</summary>
    bool IsSettled(uint number);

    /// <summary>Attaches the cluster's components. Called once, before consensus starts.</summary>
    /// <param name="loop">The consensus loop.</param>
    /// <param name="others">Connections to the other servers.</param>
    /// <param name="follower">Holds the committed state.</param>
    /// <param name="files">Replicates large files.</param>
    /// <param name="listener">Serves nodes and operators.</param>
    void Meet(ConsensusLoop loop, PeerNetwork others, ClusterFollower follower, ClusterFiles files, Listener listener);

    /// <summary>Whether the folder holds jobs or a run. With an empty log, they are from a backup or a single server.</summary>
    bool HasStoredWork { get; }

    /// <summary>Checks that following the cluster hides no job. Called once this server has applied its whole log.</summary>
    /// <exception cref="InvalidDataException">The folder has jobs that the cluster never had.</exception>
    void RequireSharedJobs();

    /// <summary>The initial state that this server proposes at bootstrap.</summary>
    /// <exception cref="IOException">The folder holds a run, but resuming was not requested.</exception>
    /// <exception cref="InvalidDataException">The stored run is corrupt or belongs to another job.</exception>
    Arrival Bring();

    /// <summary>Applies the committed jobs.</summary>
    /// <param name="shared">The committed state.</param>
    /// <param name="changed">The job of the latest entry, which the state may have evicted at once, or null.</param>
    void Take(ReplicatedRun shared, JobEntry? changed);

    /// <summary>Coordinates the workload, after bootstrap.</summary>
    /// <exception cref="OperationCanceledException">This server stepped down or is shutting down.</exception>
    Task ServeAsync(CoordinatorHost coordinatorHost, ClusterFollower follower, CancellationToken whileElected);

    /// <summary>A stored file of any job with this hash, or null.</summary>
    LargeFile? FileOf(Hash256 hash);

    /// <summary>The record of a finished job, or null.</summary>
    JobEntry? Recall(uint number);

    /// <summary>The reason that this server cannot run a job, or null.</summary>
    string? ObjectionTo(JobSubmission job);

    /// <summary>Whether this server has all committed jobs with their files, as far as the cluster still has them.</summary>
    bool IsCaughtUp { get; }

    /// <summary>Keeps fetching the jobs and files that this server has missed.</summary>
    Task CatchUpAsync(CancellationToken stop);
}
