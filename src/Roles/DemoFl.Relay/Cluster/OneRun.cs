using System.Security.Cryptography;
using DemoFl.Coordinator.Storage;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.Relay.Hosting;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Relay.Cluster;

/// <summary>The workload of a cluster that hosts a single run and exits when it ends.</summary>
internal sealed class OneRun(ServerSettings settings, Job job, IRunObserver observer, TimeProvider clock) : IClusterWork
{
    private readonly ReplicatedJob _job = new(0, job, settings.Folder, clock);

    public ClusterIdentity Purpose => new(_job.Job.Text, _job.Start.Hash, _job.Job.Rules.Encoding.Clip);

    public ReplicatedJob JobOf(uint number, RunCreated run) => _job;

    public ReplicatedJob StorageOf(uint number) => _job;

    public string FolderOf(uint number) => _job.Folder;

    public bool IsSettled(uint number) => false;

    public void Meet(ConsensusLoop loop, PeerNetwork others, ClusterFollower follower, ClusterFiles files, Listener listener) { }

    public bool HasStoredWork => File.Exists(Path.Combine(_job.Folder, RunFiles.Journal));

    /// <summary><see cref="RunReplica"/> refuses another run.</summary>
    public void RequireSharedJobs() { }

    /// <summary>The run from standalone operation, or a fresh one.</summary>
    public Arrival Bring()
    {
        string path = Path.Combine(_job.Folder, RunFiles.Journal);
        bool resumes = File.Exists(path);
        if (resumes && !settings.Resume)
        {
            throw new IOException(
                $"The folder {_job.Folder} already holds a run. Bring it to the other servers by --resume, or name another folder."
            );
        }

        return new Arrival { Run = { resumes ? RunIn(path, _job.Job) : [New(_job)] }, GoesOn = resumes };
    }

    public void Take(ReplicatedRun shared, JobEntry? changed) { }

    public async Task ServeAsync(CoordinatorHost coordinatorHost, ClusterFollower follower, CancellationToken whileElected)
    {
        var outcome = await coordinatorHost.CoordinateAsync(
            _job,
            _job.Job,
            follower.Progress!,
            observer,
            CancellationToken.None,
            whileElected
        );
        if (!coordinatorHost.Leaving.IsCancellationRequested)
        {
            await coordinatorHost.AgreeAsync(
                new ClusterNote
                {
                    Ended = new RunOutcome
                    {
                        Succeeded = outcome.Succeeded,
                        Reason = outcome.Reason,
                        Stopped = outcome.IsStopped,
                    },
                }
            );
        }
    }

    public LargeFile? FileOf(Hash256 hash) => null;

    public JobEntry? Recall(uint number) => null;

    public string ObjectionTo(JobSubmission job) => "this server holds a single run";

    public bool IsCaughtUp => true;

    public Task CatchUpAsync(CancellationToken stop) => Task.CompletedTask;

    /// <summary>The first journal record of a new run.</summary>
    public static JournalRecord New(ReplicatedJob job) =>
        new()
        {
            RunCreated = new RunCreated
            {
                SchemaVersion = Journal.SchemaVersion,
                Run = Field.Of(new RunId(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16)))),
                Job = job.Job.Text,
                ModelHash = Field.Of(job.Start.Hash),
                Clip = job.Job.Rules.Encoding.Clip,
            },
        };

    /// <summary>Validates and compacts the journal of a standalone run.</summary>
    /// <exception cref="InvalidDataException">The journal is corrupt or belongs to another job.</exception>
    private static IReadOnlyList<JournalRecord> RunIn(string path, Job job)
    {
        var records = Journal.Peek(path).Records;
        RunProgress.Replay(records, path, job);
        return JournalSnapshot.Compacted(records, path);
    }
}
