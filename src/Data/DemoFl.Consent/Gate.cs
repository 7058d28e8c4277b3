namespace DemoFl.Consent;

/// <summary>
/// The only place that decides whether a job has its owner's consent. A task describes what it wants as asks, and gets a
/// <see cref="Verdict"/>: a denial, one request with everything that is still open, or no objection. Thread-safe.
/// </summary>
internal sealed record Gate
{
    /// <summary>The gate of a command or a test, which tells nobody of a request.</summary>
    public static Gate Silent { get; } = new();

    /// <summary>The job's author as the server names it; empty if unknown.</summary>
    public string Author { get; init; } = "";

    /// <summary>The job's purpose; empty if it has none.</summary>
    public string Purpose { get; init; } = "";

    /// <summary>Whether the job's sums may have only two sites, which its requests then say.</summary>
    public bool HasTwoSites { get; init; }

    /// <summary>The job's project, which the owner need not have approved; or null.</summary>
    public ProjectGrant? Project { get; init; }

    /// <summary>The job; null for an ask of the node itself, or of an institution.</summary>
    public AskingJob? Job { get; init; }

    /// <summary>Numbers and announces the requests; null for nobody.</summary>
    public NodeRequests? Requests { get; init; }

    /// <summary>An ask with the job's author and purpose, and with the finding of two sites if it applies.</summary>
    public Ask Stamped(Ask ask) =>
        ask with
        {
            Author = Author,
            Purpose = Purpose,
            Summary = HasTwoSites && ask.Summary is { } summary ? TwoSites.AddTo(summary) : ask.Summary,
        };

    /// <summary>Judges a job's asks together. Unless one is denied, those without a grant join the job's request.</summary>
    /// <exception cref="Learning.NoAnswerException">The approval of the job's project no longer holds.</exception>
    public Verdict Decide(params Section[] sections)
    {
        var open = Array.FindAll(sections, section => !IsGranted(section));
        if (open is [])
        {
            return new Verdict([]);
        }

        var watch = Project?.Watch();
        using var listing = Job is null ? null : Requests?.Lock();
        Objection[] denials = [.. open.Select(DenialOf).OfType<Objection>()];
        if (Array.Exists(denials, denial => denial.Blocks))
        {
            return new Verdict(denials) { HasProjectChanged = watch };
        }

        Section[] undecided = [.. open.Except(denials.Select(denial => denial.Section))];
        Section[] filed = [.. undecided, .. Requests?.TakeHeld(Job) ?? []];
        Requests?.List(Job, filed);
        var added = Array.FindAll(filed, File);
        var request = filed is [] ? null : Requests?.Announce(filed[0], Job, isNew: added is not []);

        // The owner may have approved since the sections were judged.
        var latest = undecided.Select(section => new Objection(section, LastDecision(section.Place, section.Ask.Id)!));
        var byApproval = latest.ToLookup(objection => objection.Decision.State == RequestState.Approved);
        foreach (var (section, decision) in byApproval[true])
        {
            NoteUse(section.Place, decision.Ask);
        }

        return new Verdict([.. byApproval[false], .. denials], request) { HasProjectChanged = watch };
    }

    /// <summary>The same in a round. If the job waits, the node leaves the run instead of declining, so other jobs go on.</summary>
    public Verdict DecideInRound(params Section[] sections)
    {
        var verdict = Decide(sections);
        if (verdict.Blocking is { IsDenial: false, Section.IsAwaited: true })
        {
            Requests?.Await(Job!, verdict);
        }

        return verdict;
    }

    /// <summary>Leaves an optional ask for the owner. While the job's request is being put together, it becomes a part of that.</summary>
    public void Mention(Section section)
    {
        if (Requests?.Hold(Job, section) != true)
        {
            Decide(section);
        }
    }

    /// <summary>The grant under an ask's ID, for any version of the data; null if there is none.</summary>
    public Grant? GrantOf(ConsentPlace place, string id) => GrantIn(LastDecision(place, id));

    /// <summary>The finding under an ID if the owner has approved it, even if she has since revoked that; otherwise null.</summary>
    public static Ask? OnceApproved(ConsentPlace place, string id) =>
        LastDecision(place, id) is ({ State: RequestState.Approved } or { IsRevoked: true }) and { Ask: { IsFinding: true } ask }
            ? ask
            : null;

    /// <summary>The IDs of the stored asks about the same finding as this one, whatever their columns.</summary>
    public static IEnumerable<string> AsksLike(ConsentPlace place, Ask ask) =>
        Decisions(place, ask.Kind).Where(decision => decision.Ask.Title == ask.Title).Select(decision => decision.Ask.Id);

    /// <summary>The verdict on the approvals on which the job relies. One that the owner has revoked is put to her again.</summary>
    public Verdict DecideOnUsed() => Decide([.. Requests!.Used.Revoked(Job!)]);

    /// <summary>Whether a stored grant covers a section. Nothing is asked.</summary>
    public bool Covers(Section section) => GrantOf(section.Place, section.Ask.Id)?.Covers(section.Ask) == true;

    /// <summary>The last decision under an ask's ID, from which a task words the difference; null if it was never asked.</summary>
    public static Decision? LastDecision(ConsentPlace place, string id) => new DecisionStore(place).Find(id);

    /// <summary>The same for all asks of one <see cref="AskKind"/>, oldest first.</summary>
    public static IEnumerable<Decision> Decisions(ConsentPlace place, string kind) =>
        new DecisionStore(place).All.Where(decision => decision.Ask.Kind == kind);

    /// <summary>The same without those that cannot be read, for wording a request.</summary>
    public static IEnumerable<Decision> ReadableDecisions(ConsentPlace place, string kind) =>
        new DecisionStore(place).Readable.Where(decision => decision.Ask.Kind == kind);

    /// <summary>Deletes decisions that later events have made void, so that the same ask is put to the owner again.</summary>
    public static void Forget(ConsentPlace place, Func<Decision, bool> isVoid) => new DecisionStore(place).RemoveAll(isVoid);

    private static Objection? DenialOf(Section section)
    {
        var store = new DecisionStore(section.Place);
        if (store.Find(section.Ask.Id) is { IsRefusal: true } own && own.Ask.Version == section.Ask.Version)
        {
            return new Objection(section, own);
        }

        var repeated = section.Repeats.Select(store.Find).FirstOrDefault(other => other is { IsRefusal: true });
        return repeated is null ? null : new Objection(section, repeated);
    }

    /// <summary>The owner may have lowered the risk at which a project has approved a plan for her.</summary>
    private Grant? GrantIn(Decision? decision)
    {
        if (decision is not { State: RequestState.Approved } || (decision.PassedAt is { } risk && Project?.Accepts(risk) == false))
        {
            return null;
        }

        return new Grant(decision.Ask);
    }

    private bool IsGranted(Section section)
    {
        var stored = LastDecision(section.Place, section.Ask.Id);
        bool isCovered = GrantIn(stored)?.Covers(section.Ask) == true;
        if (isCovered && stored!.PassedAt is null)
        {
            NoteUse(section.Place, stored.Ask);
            return true;
        }

        // A project speaks for the owner only where she has not spoken herself.
        if (stored is { IsRefusal: true } or { WasDenied: true } or { IsRevoked: true } || DenialOf(section) is not null)
        {
            return false;
        }

        return isCovered || PassesInProject(section, stored);
    }

    private void NoteUse(ConsentPlace place, Ask approved)
    {
        if (approved.IsFinding && Job is not null)
        {
            Requests?.Used.Add(Job, place, approved.Id);
        }
    }

    private bool PassesInProject(Section section, Decision? stored)
    {
        var ask = section.Ask;
        if (Project is null || ask.Kind != AskKind.Plan)
        {
            return Project?.Passes(ask) == true;
        }

        // A plan that was once put to the owner stays hers. One that passes is stored, to be compared with later answers.
        if (stored?.Ask.Covers(ask) == true || !Project.Passes(ask))
        {
            return false;
        }

        var passed = new Decision(ask, RequestState.Approved, TimeProvider.System.GetUtcNow()) { PassedAt = ask.PassesAt };
        return new DecisionStore(section.Place).Update(ask.Id, known => known is { IsRefusal: true } ? null : passed);
    }

    /// <summary>Makes a section pending, and returns whether it is new to the owner.</summary>
    private bool File(Section section)
    {
        var (place, ask) = section;
        var store = new DecisionStore(place);
        if (!store.Update(ask.Id, known => Stands(known, ask) ? null : PendingAfter(known, ask)))
        {
            return false;
        }

        if (ask.Job is not null)
        {
            store.RemoveAll(IsReplaced);
        }

        store.Prune();
        return true;

        // Another announcement under a job's number ends the request or the approval of the earlier one, but not its denial.
        bool IsReplaced(Decision other)
        {
            bool hasSameNumber = other.Ask.Job?.Job == ask.Job!.Job;
            return other is { IsOver: false, IsRefusal: false } && hasSameNumber && other.Ask.Id != ask.Id;
        }
    }

    private bool Stands(Decision? known, Ask ask) =>
        known switch
        {
            { IsRefusal: true } => known.Ask.Version == ask.Version,
            { State: RequestState.Approved } => GrantIn(known)?.Covers(ask) == true,
            { State: RequestState.Pending } => known.Ask.Covers(ask) && !SaysMore(ask, known.Ask),
            _ => false,
        };

    /// <summary>Whether an ask has a summary, or a project's comparison with another version, that the waiting one lacks.</summary>
    private static bool SaysMore(Ask ask, Ask waiting)
    {
        bool addsComparison = ask.Summary is { Changed.Length: > 0 } && waiting.Summary is not { Changed.Length: > 0 };
        return (ask.Summary is not null && waiting.Summary is null) || (ask.Kind == AskKind.Project && addsComparison);
    }

    private Decision PendingAfter(Decision? known, Ask ask) =>
        new(ask, RequestState.Pending, TimeProvider.System.GetUtcNow())
        {
            WasDenied = known is { IsRefusal: true } or { WasDenied: true },
            IsRevoked = known is { IsRevoked: true },
            Proposals = known?.Proposals ?? (ask.Kind == AskKind.Project && Job is not null ? [Job.Run] : null),
        };
}

/// <summary>A job at one node.</summary>
/// <param name="Run">Its run id.</param>
/// <param name="Number">Its number in a service's queue; 0 elsewhere.</param>
internal sealed record AskingJob(string Run, uint Number)
{
    /// <summary>Whether a request that arises in a round makes it wait. Otherwise it fails, and its analyst asks again.</summary>
    public bool WaitsInRounds { get; init; }
}
