using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;
using DemoFl.V1;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>A replicated job queue: every server stores all jobs with their files, and the coordinator runs the job loop.</summary>
internal sealed class ClusterJobQueue : IClusterWork
{
    private readonly ServerSettings _settings;
    private readonly IJobDesk _desk;
    private readonly TimeProvider _clock;
    private readonly JobReplicator _replicator;
    private readonly JobCatalog _catalog;
    private readonly LoadedJobs _loaded;
    private readonly StoredAnswers _answers = new();
    private volatile ReplicatedJob? _open;
    private Listener _listener = null!;
    private JobCatchUp _catchUp = null!;

    public ClusterJobQueue(ClusterSettings settings, IJobDesk desk, TimeProvider clock)
    {
        var staged = new StagedFiles(settings.Server.Folder);
        _settings = settings.Server;
        _desk = desk;
        _clock = clock;
        _replicator = new JobReplicator(settings, staged, clock);
        Store = JobStore.Open(settings.Server.Folder, _replicator, desk);
        _catalog = new JobCatalog(Store, staged);
        _loaded = new LoadedJobs(Store, desk, clock);
    }

    public JobStore Store { get; }

    public ClusterIdentity Purpose { get; } = new("jobs, one after another", Hash256.Of([]), 1);

    public void Meet(ConsensusLoop loop, PeerNetwork others, ClusterFollower follower, ClusterFiles files, Listener listener)
    {
        var logger = listener.Loggers.CreateLogger<ClusterJobQueue>();
        _listener = listener;
        _catchUp = new JobCatchUp(Store, _catalog, files, others, logger, _clock);
        Store.WarnOfDamage(logger);
        _loaded.Failed = (job, reason) => DamageLog.JobFilesUnusable(logger, job, reason);
        _loaded.Forget(number => number != _open?.Number);
        _replicator.Meet(new JobReplicator.Group(loop, others, follower, listener.Current, Store, _catalog, _catchUp));
        listener.Current.Jobs = new JobsView(Store, number => RoundsOf(number, follower), number => ProgressOf(number, follower))
        {
            Desk = _desk,
        };
    }

    public ReplicatedJob? JobOf(uint number, RunCreated run) => _open = _loaded.Load(number, run).Job;

    public ReplicatedJob? StorageOf(uint number)
    {
        if (_open is { } open && open.Number == number)
        {
            return open;
        }

        if (_catalog.SuspendedRun(number) is [var first, ..])
        {
            return _loaded.Load(number, first.RunCreated).Job;
        }

        return null;
    }

    public string FolderOf(uint number) => Store.FolderOf(number);

    public bool IsSettled(uint number) => _catalog.IsSettled(number);

    public void Take(ReplicatedRun shared, JobEntry? changed)
    {
        _open = shared.IsOpen && _open?.Number == shared.Job ? _open : null;
        _catalog.Take(shared, changed);

        // A change may bring the files that a job lacked.
        _loaded.Forget(number => number != _open?.Number && IsChangedOrIdle(number));

        bool IsChangedOrIdle(uint number) => number == changed?.Number || Store.Find(number)?.State != JobState.Running;
    }

    public string? ObjectionTo(JobSubmission job)
    {
        try
        {
            if (job.Inputs.Count == 0)
            {
                _desk.Make(job.Settings.AsReadOnly());
                return null;
            }

            // The inputs arrive with the log entry, and the coordinator has validated them.
            var resources = _desk.Read(job.Settings).ServerResources();
            var missing = resources.Where(r => r.Path is not null && !Path.Exists(r.Path));
            return missing.Select(r => $"{r.Key}: there is no {r.Path}. Copy it to every server.").FirstOrDefault();
        }
        catch (JobRefusedException e)
        {
            return e.Message;
        }
    }

    public LargeFile? FileOf(Hash256 hash)
    {
        string sha256 = hash.ToString();
        var listed = Store.All.SelectMany(job => StoredFilesWith(sha256, job));
        var known = listed.Concat(_catalog.SuspendedFiles);
        foreach (var file in known)
        {
            if (file.Hash == hash)
            {
                return file;
            }
        }

        return _answers.Find(Store.All, hash);
    }

    public JobEntry? Recall(uint number) => Store.Find(number) is { } job && JobStore.IsOver(job) ? JobCatalog.Shared(job) : null;

    public bool IsCaughtUp => _catchUp.IsDone;

    public Task CatchUpAsync(CancellationToken stop) => _catchUp.RunAsync(stop);

    public bool HasStoredWork => Store.LastNumber > 0;

    public void RequireSharedJobs() => _catalog.RequireShared();

    public Arrival Bring()
    {
        // Only this server has the files, and another may become the coordinator.
        foreach (var adopted in Store.All.Select(new JobAdoption(Store, _desk).Adopt).OfType<JobEntry>())
        {
            Store.Take(adopted);
        }

        return _catalog.Bring();
    }

    public async Task ServeAsync(CoordinatorHost coordinatorHost, ClusterFollower follower, CancellationToken whileElected)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(whileElected, coordinatorHost.Leaving);
        var runner = new ClusterJobRunner(_replicator, _catalog, _loaded, coordinatorHost, follower, _clock, whileElected);
        _replicator.Lead(whileElected);
        await new JobLoop(_settings, Store, _desk, runner, _listener, _clock).RunAsync(over.Token);
    }

    /// <summary>The files that a job's record lists with this hash, and that its folder has.</summary>
    private static IEnumerable<LargeFile> StoredFilesWith(string sha256, JobEntry job) =>
        from file in JobStore.Listed(job)
        where file.Sha256 == sha256 && File.Exists(Path.Combine(job.Folder, file.Name))
        select LargeFile.Of(job.Number, file);

    /// <summary>Progress of a job from the committed state; null unless it is the current job.</summary>
    private static (int Committed, int Wanted)? RoundsOf(uint job, ClusterFollower follower)
    {
        if (follower is not { Replica.Job: { } held, Progress: { } progress } || held.Number != job)
        {
            return null;
        }

        int wanted = Math.Max(progress.CommittedRounds, held.Job.Rules.AllRounds);
        return (progress.CommittedRounds, wanted);
    }

    private static ProgressCount? ProgressOf(uint job, ClusterFollower follower) =>
        follower.Replica?.Job.Number == job ? follower.Progress?.LastCommit?.Progress : null;
}
