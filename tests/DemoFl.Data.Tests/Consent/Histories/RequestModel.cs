namespace DemoFl.Consent.Tests.Histories;

internal enum Standing
{
    Pending,
    Approved,
    Denied,
    Withdrawn,
}

internal enum Outcome
{
    Passes,
    Asks,
    IsDenied,
}

/// <summary>An ask as it was last put to the owner.</summary>
internal sealed record Filing(Want Want, Standing Standing, bool WasDenied);

/// <summary>The rules of requests and decisions, in memory. It uses no code of the product.</summary>
internal sealed class RequestModel
{
    private readonly Dictionary<string, Filing> _filings = [];

    /// <summary>The sections of each job's present request.</summary>
    private readonly Dictionary<DrawnJob, List<Need>> _requests = [];

    /// <summary>The names of the findings whose approval each job has used, and of those whose approval the owner has taken back.</summary>
    private readonly HashSet<(DrawnJob Job, string Finding)> _used = [];
    private readonly HashSet<string> _revoked = [];

    /// <summary>Everything that the owner must find in her list.</summary>
    public IEnumerable<Filing> Filings => _filings.Values;

    public bool Has(Want want, Standing standing) => _filings.GetValueOrDefault(want.Name)?.Standing == standing;

    /// <summary>Whether this is the version that was last put to the owner.</summary>
    public bool IsCurrent(Want want) => _filings.GetValueOrDefault(want.Name)?.Want == want;

    /// <summary>An approval holds for the table and the findings that the owner was shown.</summary>
    public bool IsGranted(Want want) => Has(want, Standing.Approved) && IsCurrent(want);

    /// <summary>The names of the undecided asks that a job has put to the owner.</summary>
    public string[] PendingOf(DrawnJob job) => [.. RequestOf(job).Where(IsPending).Select(need => need.Want.Name)];

    public bool HasLostApproval(DrawnJob job) => _revoked.Any(finding => _used.Contains((job, finding)));

    public Outcome Ask(DrawnJob job, params Need[] needs)
    {
        _used.UnionWith(needs.Where(need => need.Want.IsFinding && IsGranted(need.Want)).Select(need => (job, need.Want.Name)));
        var open = Array.FindAll(needs, need => !IsGranted(need.Want));
        if (open is [])
        {
            return Outcome.Passes;
        }

        if (open.Any(need => !need.Want.IsOptional && IsDenied(need.Want)))
        {
            return Outcome.IsDenied;
        }

        var undecided = Array.FindAll(open, need => !IsDenied(need.Want));
        Add(job, undecided);
        return undecided.Any(need => need.IsAwaited || !need.Want.IsOptional) ? Outcome.Asks : Outcome.Passes;
    }

    /// <summary>Approving a request lifts the denial of its first section, but not that of another required one.</summary>
    public bool MayApprove(Want[] sections) => sections.Skip(1).All(want => want.IsOptional || !Has(want, Standing.Denied));

    /// <summary>Follows a decision on a request, given by the sections that the owner has read and the one that headed them.</summary>
    public void Decide(Want[] sections, Want heading, Standing decision)
    {
        if (decision == Standing.Denied)
        {
            Set(heading, decision);
            Array.ForEach(sections, Withdraw);
        }
        else if (sections is [var only])
        {
            Set(only, decision);
        }
        else
        {
            // An option that she has denied by itself stays denied.
            var changed = sections.Where(want => !Has(want, decision) && !(want.IsOptional && Has(want, Standing.Denied)));
            changed.ToList().ForEach(want => Set(want, decision));
        }
    }

    public void Set(Want want, Standing decision)
    {
        if (decision == Standing.Approved)
        {
            _revoked.Remove(want.Name);
        }
        else if (Has(want, Standing.Approved))
        {
            _revoked.Add(want.Name);
        }

        _filings[want.Name] = new Filing(want, decision, WasDenied: false);
    }

    /// <summary>Follows the node's hearing that these jobs have ended.</summary>
    public void Close(HashSet<DrawnJob> ended)
    {
        var waiting = ended.Where(job => RequestOf(job).Any(need => need.IsAwaited && IsPending(need))).ToList();
        var needed = _requests.Keys.Except(ended).SelectMany(PendingOf).ToHashSet();
        foreach (var need in waiting.SelectMany(RequestOf).Where(need => !needed.Contains(need.Want.Name)))
        {
            Withdraw(need.Want);
        }

        foreach (var job in ended)
        {
            // A job that did not wait leaves its request, because its analyst asks again after the approval.
            RequestOf(job).RemoveAll(need => waiting.Contains(job) || need.IsAwaited || !IsPending(need));
            Forget(job, filing => filing.Standing != Standing.Denied);
        }
    }

    /// <summary>A denial holds for the table that the owner was shown, whatever is found later.</summary>
    private bool IsDenied(Want want) => Has(want, Standing.Denied) && _filings[want.Name].Want.Table == want.Table;

    private bool IsPending(Need need) => Has(need.Want, Standing.Pending);

    private List<Need> RequestOf(DrawnJob job)
    {
        _requests.TryAdd(job, []);
        return _requests[job];
    }

    private void Add(DrawnJob job, Need[] undecided)
    {
        var request = RequestOf(job);
        if (!request.Any(IsPending))
        {
            request.Clear();
        }

        // A denial that the job gets around does not speak for its request.
        request.RemoveAll(need => !need.Want.IsOptional && Has(need.Want, Standing.Denied));
        foreach (var need in undecided)
        {
            var want = need.Want;
            request.RemoveAll(other => other.Want.Name == want.Name);
            request.Add(need);
            if (want.Kind == "job" && !IsPending(need))
            {
                Forget(job, other => other.Standing is Standing.Pending or Standing.Approved);
            }

            bool wasDenied = _filings.GetValueOrDefault(want.Name) is { Standing: Standing.Denied } or { WasDenied: true };
            _filings[want.Name] = new Filing(want, Standing.Pending, wasDenied);
        }
    }

    /// <summary>The column of persons concerns the table, so that question outlasts a job.</summary>
    private void Withdraw(Want want)
    {
        if (want != Want.Person && Has(want, Standing.Pending))
        {
            _filings[want.Name] = _filings[want.Name] with { Standing = Standing.Withdrawn };
        }
    }

    /// <summary>Drops decisions on the announcements of a job.</summary>
    private void Forget(DrawnJob job, Func<Filing, bool> isVoid)
    {
        var own = _filings.Values.Where(filing => filing.Want.Name.StartsWith($"job {job.Number}-", StringComparison.Ordinal));
        own.Where(isVoid).ToList().ForEach(filing => _filings.Remove(filing.Want.Name));
    }
}
