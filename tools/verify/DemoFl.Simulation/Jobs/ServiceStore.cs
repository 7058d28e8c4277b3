namespace DemoFl.Simulation;

/// <summary>The training jobs that an honest service has kept or deleted, and the loss of their files. Half are clusters.</summary>
internal sealed class ServiceStore(ulong seed, IReadOnlyList<Site> sites, Tally tally)
{
    private readonly SplitMix64 _draw = Randomness.For(seed, "store");
    private readonly List<StoredJob> _jobs = [];
    private uint _lastNumber;

    public bool IsCluster { get; } = Randomness.For(seed, "cluster").OneIn(2);

    /// <summary>All sites of the service.</summary>
    public IReadOnlyList<Site> Sites => sites;

    public IReadOnlyList<StoredJob> Jobs => _jobs;

    /// <summary>Adds a job that starts from one of two models, or from the last job's result.</summary>
    public StoredJob Submit(bool isExactFit, int kMin)
    {
        string start = _draw.Pick(["model A", "model A", "model B", $"result {_lastNumber}"]);
        string dataset = _draw.OneIn(10) ? "another name" : "data";
        _lastNumber++;
        var facts = new ComparedJob(_lastNumber, HasModel: true, dataset, [start, $"result {_lastNumber}"], isExactFit, kMin);
        _jobs.Add(new StoredJob(this, facts with { IsHidden = _draw.OneIn(6) }));
        return _jobs[^1];
    }

    /// <summary>Deletes some finished jobs, and lets a cluster change its coordinator at times.</summary>
    public void BetweenJobs()
    {
        foreach (var job in _jobs)
        {
            if (job is { IsOver: true, IsDeleted: false } && _draw.OneIn(3))
            {
                tally.Count("jobs deleted");
                job.Delete();
            }
        }

        if (IsCluster && _draw.OneIn(4))
        {
            FailOver();
        }
    }

    /// <summary>The server restarts on its own disk, where the running job's report may lag behind the journal.</summary>
    public void Crash(StoredJob running)
    {
        tally.Count("crashes of a single server");
        running.LoseRounds(_draw.Below(3));
    }

    /// <summary>
    /// Another server takes over. It has the journals of unfinished jobs, and none of their reports. If it has missed a finished job, it
    /// has fetched only the report, or has nothing if the job is deleted.
    /// </summary>
    public void FailOver()
    {
        tally.Count("failovers");
        foreach (var job in _jobs.Where(job => !job.IsOver))
        {
            job.LoseRounds(int.MaxValue);
        }

        foreach (var missed in _jobs.FindAll(job => job.IsOver && _draw.OneIn(4)))
        {
            missed.Journal = null;
            missed.History.HasLostJournal = true;
            if (missed.IsDeleted)
            {
                _jobs.Remove(missed);
            }
        }
    }
}
