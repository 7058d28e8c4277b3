using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Storage;

namespace DemoFl.Relay.Cluster;

/// <summary>A replicated job and its local storage.</summary>
internal sealed class ReplicatedJob
{
    /// <param name="number">The job's sequence number; 0 in a single-run cluster.</param>
    /// <param name="job">The job, identical on every server.</param>
    /// <param name="folder">The run folder, created if missing.</param>
    /// <param name="clock">Time source for the report.</param>
    public ReplicatedJob(uint number, Job job, string folder, TimeProvider clock)
    {
        Number = number;
        Job = job;
        Folder = folder;
        Start = ModelSnapshot.StartOf(job);
        Contents = new RunContents(folder, job);
        Report = new ReportFile(folder, job.Settings, clock) { CommittedRounds = () => JobFolder.ProgressIn(folder)?.CommittedRounds ?? 0 };
        Directory.CreateDirectory(folder);
        Contents.Prepare();
    }

    public uint Number { get; }

    public Job Job { get; }

    public string Folder { get; }

    /// <summary>The model before the first round.</summary>
    public ModelSnapshot Start { get; }

    /// <summary>The local store of large files.</summary>
    public RunContents Contents { get; }

    /// <summary>The run's report so far, across all coordinators.</summary>
    public ReportFile Report { get; }
}
