namespace DemoFl.Consent;

/// <summary>Keeps the sections of each job at one node together, announces them, and withdraws them at its end. Thread-safe.</summary>
/// <param name="state">The state folder.</param>
/// <param name="node">The node's name.</param>
/// <param name="announce">Tells the owner of a request that is new or has grown.</param>
internal sealed class NodeRequests(string state, string node, Action<Request> announce)
{
    /// <summary>Bounds the index and the memory against a server that invents jobs.</summary>
    private const int MaxSections = 256;

    private readonly Lock _gate = new();
    private readonly RequestIndex _index = new(state);

    /// <summary>The optional sections of the jobs whose requests are being put together, by run.</summary>
    private readonly Dictionary<string, List<Section>> _held = [];

    /// <summary>The first verdict that has made each job wait in its present round, by run.</summary>
    private readonly Dictionary<string, Verdict> _awaited = [];

    /// <inheritdoc cref="UsedGrants"/>
    public UsedGrants Used { get; } = new(state, node);

    /// <inheritdoc cref="RequestIndex.Lock"/>
    public FileStream Lock() => _index.Lock();

    /// <summary>Keeps a job's optional sections back from now on, so that its owner gets them with the rest.</summary>
    public void Gather(AskingJob job)
    {
        using var scope = _gate.EnterScope();
        if (_held.Count >= MaxSections)
        {
            _held.Clear();
        }

        _held.TryAdd(job.Run, []);
    }

    /// <summary>Returns whether the section is kept back.</summary>
    public bool Hold(AskingJob? job, Section section)
    {
        using var scope = _gate.EnterScope();
        if (job is null || !_held.TryGetValue(job.Run, out var held))
        {
            return false;
        }

        held.RemoveAll(other => other.Ask.Id == section.Ask.Id);
        held.Add(section);
        return true;
    }

    /// <summary>Ends the gathering, and returns its sections.</summary>
    public Section[] TakeHeld(AskingJob? job)
    {
        using var scope = _gate.EnterScope();
        return job is not null && _held.Remove(job.Run, out var held) ? [.. held] : [];
    }

    public void Await(AskingJob job, Verdict verdict)
    {
        using var scope = _gate.EnterScope();
        if (_awaited.Count >= MaxSections)
        {
            _awaited.Clear();
        }

        _awaited.TryAdd(job.Run, verdict);
    }

    /// <summary>Returns the verdict for which a job has left its round, once; null if there is none.</summary>
    public Verdict? TakeAwaited(string run)
    {
        using var scope = _gate.EnterScope();
        return _awaited.Remove(run, out var verdict) ? verdict : null;
    }

    /// <summary>The findings for which a queued job has waited in its last request, with the owner's present decisions.</summary>
    public FiledSection[] FindingsOf(string run)
    {
        var awaited = _index.Read(node).Where(listed => listed.Run == run && listed.IsAwaited);
        var filed = awaited.Select(listed => listed.Find()).OfType<FiledSection>();
        return [.. filed.Where(section => section.Ask.Kind == AskKind.Question)];
    }

    /// <summary>Adds sections to a job's request, or begins its next one if the last is decided. The caller holds the lock.</summary>
    public void List(AskingJob? job, Section[] sections)
    {
        if (job is null)
        {
            return;
        }

        var all = _index.Read(node);
        var own = Array.FindAll(all, listed => listed.Run == job.Run);
        var added = Array.ConvertAll(sections, EntryOf);
        var earlier = own.Any(listed => listed.IsPending()) ? own : [];

        // A denied section that the job no longer needs would make the whole request look denied.
        var kept = earlier.Where(listed => !added.Any(listed.IsSameAs) && !IsDenied(listed.Find()));
        ListedSection[] request = [.. kept, .. added];
        if (!request.ToHashSet().SetEquals(own))
        {
            _index.Write(node, [.. all.Except(own).Concat(request).TakeLast(MaxSections)]);
        }

        static bool IsDenied(FiledSection? section) => section is { Decision.IsRefusal: true, Ask.IsOptional: false };

        ListedSection EntryOf(Section section)
        {
            var (place, ask) = section;
            bool waitsInQueue = section.IsAwaited && job.Number > 0;
            return new ListedSection(job.Run, job.Number, place.Name, place.Folder, ask.Id, waitsInQueue);
        }
    }

    /// <summary>Returns the request that has a section, and tells the owner if it is new. The caller holds the lock.</summary>
    public Request Announce(Section section, AskingJob? job, bool isNew)
    {
        var ofJob = _index.Read(node).Where(other => other.Run == job?.Run);
        var listed = ofJob.Select(other => other.Find()).OfType<FiledSection>();
        var own = new FiledSection(section.Place, Gate.LastDecision(section.Place, section.Ask.Id)!);
        var request = new Desk(state).Numbered([new Request([.. listed.DefaultIfEmpty(own)])])[0];
        if (isNew)
        {
            announce(request);
        }

        return request;
    }

    /// <summary>Ends the requests and the approvals of the jobs that have ended, given by run id and number. Their denials stay.</summary>
    /// <returns>The sections that are now withdrawn, each with the number of its job.</returns>
    public List<(uint Job, FiledSection Section)> Close(Func<string, uint, bool> hasEnded)
    {
        var place = ConsentPlace.OfJobs(state, node);
        var jobs = new DecisionStore(place);
        List<(uint, FiledSection)> withdrawn = [];
        if (!jobs.Readable.Any(IsOfEndedJob) && !_index.Read(node).Any(IsObsolete))
        {
            return withdrawn;
        }

        using var listing = Lock();
        var all = _index.Read(node);
        var ended = Array.FindAll(all, listed => hasEnded(listed.Run, listed.Job));
        ListedSection[] running = [.. all.Except(ended)];

        // A job that has failed instead of waiting has told its analyst to ask again after the approval, so its request stays.
        var waitingRuns = ended.Where(listed => listed.IsAwaited && listed.IsPending()).Select(listed => listed.Run).ToHashSet();
        var unneeded = ended.Where(listed => waitingRuns.Contains(listed.Run) && !running.Any(listed.IsSameAs));
        foreach (var listed in unneeded)
        {
            if (listed.Find() is { Decision.Ask.Job: null } section && section.Withdraw())
            {
                withdrawn.Add((listed.Job, section));
            }
        }

        foreach (var decision in jobs.Readable.Where(IsOfEndedJob).ToList())
        {
            if (decision.State == RequestState.Approved)
            {
                jobs.Update(decision.Ask.Id, Lapsed);
                continue;
            }

            jobs.RemoveAll(other => other.Ask.Id == decision.Ask.Id);
            withdrawn.Add((decision.Ask.Job!.Job, new FiledSection(place, decision)));
        }

        _index.Write(node, [.. all.Where(listed => !waitingRuns.Contains(listed.Run) && !IsObsolete(listed))]);
        return withdrawn;

        static Decision? Lapsed(Decision? found) =>
            found?.State == RequestState.Approved ? found with { State = RequestState.Lapsed } : null;

        bool IsOfEndedJob(Decision decision) =>
            decision is { IsRefusal: false, State: not RequestState.Lapsed, Ask.Job: { } job } && hasEnded(job.Run, job.Job);

        bool IsObsolete(ListedSection listed) => hasEnded(listed.Run, listed.Job) && (listed.IsAwaited || !listed.IsPending());
    }
}
