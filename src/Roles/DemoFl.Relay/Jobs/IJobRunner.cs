using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>Runs jobs on one kind of storage: a local journal or the cluster's log. One call at a time.</summary>
internal interface IJobRunner
{
    /// <summary>Builds a job from its settings and stored inputs.</summary>
    Task<Job> LoadAsync(JobEntry entry, CancellationToken stop);

    /// <summary>Starts or resumes the job's run, as the listener's current run. On return, nothing writes to its folder.</summary>
    Task<JobOutcome> RunAsync(Job job, IRunObserver observer, CancellationToken stop);
}
