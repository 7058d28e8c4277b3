using DemoFl.V1;
using Grpc.Core;

namespace DemoFl.Relay.Jobs;

/// <summary>The cluster behind a <see cref="JobStore"/>. Thread-safe.</summary>
internal interface IJobReplicator
{
    /// <summary>Requires that this server is the coordinator and knows every committed job.</summary>
    /// <exception cref="RpcException">It is not.</exception>
    Task RequireCoordinatorAsync(CancellationToken cancellation);

    /// <summary>The reason that a reachable server cannot run the job, or null.</summary>
    Task<string?> ObjectionAsync(JobSubmission job, CancellationToken cancellation);

    /// <summary>Commits a job's new state, and applies it to the store.</summary>
    /// <param name="job">The new state.</param>
    /// <param name="files">The files that the job gains. A majority stores them first.</param>
    /// <param name="source">The folder that has these files.</param>
    /// <exception cref="OperationCanceledException">Another server coordinates.</exception>
    Task CommitAsync(JobEntry job, IReadOnlyList<JobFileInfo> files, string source);

    /// <summary>Whether the committed state has the journal of a failed or stopped job.</summary>
    bool HasRun(uint number);

    /// <summary>Commits a job's deletion, and applies it to the store.</summary>
    /// <exception cref="OperationCanceledException">Another server coordinates.</exception>
    Task DeleteAsync(uint number);

    /// <summary>Fetches those of a job's files that are missing or damaged here, and returns whether it has them all.</summary>
    Task<bool> FetchAsync(JobEntry job, IEnumerable<JobFileInfo> files, CancellationToken cancellation);
}
