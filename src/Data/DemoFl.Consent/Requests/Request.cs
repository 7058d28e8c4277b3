namespace DemoFl.Consent;

/// <summary>A stored section of a request.</summary>
internal sealed record FiledSection(ConsentPlace Place, Decision Decision)
{
    public Ask Ask => Decision.Ask;

    public RequestState State => Decision.State;

    /// <summary>Whether the owner has denied it, and the job goes on without it.</summary>
    public bool IsDeniedOption => Ask.IsOptional && Decision.IsRefusal;

    /// <summary>Identifies the place and the content, whatever the decision.</summary>
    public string Digest => Ask.IdOf($"{Place.Name}\n{Ask.Digest}");

    /// <summary>The digest of the ask that the owner has read since she last decided; empty for none.</summary>
    public string ShownVersion => new DecisionStore(Place).ShownVersionOf(Ask.Id);

    /// <summary>Records the owner's decision. <see cref="RequestState.Pending"/> revokes one.</summary>
    /// <returns>False, and nothing is decided, if the ask has since changed or gone.</returns>
    /// <exception cref="FormatException">The note cannot be sent.</exception>
    public bool Decide(RequestState state, string note = "")
    {
        if (DenialNote.ObjectionTo(note) is { } objection)
        {
            throw new FormatException(objection);
        }

        var store = new DecisionStore(Place);
        string? reason = state == RequestState.Denied && note.Trim() is not "" ? note.Trim() : null;
        if (!store.Update(Ask.Id, found => IsAsSeen(found) ? Decided(found!) : null))
        {
            return false;
        }

        store.ForgetShown(Ask.Id);
        return true;

        Decision Decided(Decision found) => found.SetByOwner(state) with { Note = reason, WasDenied = false };
    }

    /// <summary>Returns whether it was pending. The column of persons concerns the dataset and not a job, so that question stays.</summary>
    public bool Withdraw() =>
        Ask.Kind != AskKind.Person
        && new DecisionStore(Place).Update(Ask.Id, found =>
            found?.State == RequestState.Pending ? found with { State = RequestState.Withdrawn } : null
        );

    private bool IsAsSeen(Decision? found) =>
        found is { State: not RequestState.Lapsed, IsClosed: false } && found.Ask.Digest == Ask.Digest;
}

/// <summary>All that one job needs of its owner, as she sees it. Each section has its own decision, which outlives the request.</summary>
internal sealed record Request
{
    /// <summary>The kinds in the order in which they speak for a request. All others follow, and the optional ones come last.</summary>
    private static readonly string[] Leading = [AskKind.Project, AskKind.Job, AskKind.Plan, AskKind.Code, AskKind.Sites];

    /// <summary>A request has the first of these that one of its sections has.</summary>
    private static readonly RequestState[] States =
    [
        RequestState.Denied,
        RequestState.Ended,
        RequestState.Pending,
        RequestState.Withdrawn,
        RequestState.Approved,
        RequestState.Replaced,
        RequestState.Lapsed,
    ];

    public Request(FiledSection[] sections)
    {
        Sections = [.. sections.OrderBy(RankOf).ThenBy(section => section.Ask.Id, StringComparer.Ordinal)];
    }

    public FiledSection[] Sections { get; }

    /// <summary>See <see cref="RequestNumbers"/>; null if the state folder cannot store one.</summary>
    public int? Number { get; init; }

    /// <summary>The section that gives the request its name, its ID and its state. A denied option does not count.</summary>
    public FiledSection Lead
    {
        get
        {
            var counted = Sections.Where(section => !section.IsDeniedOption);
            return counted.DefaultIfEmpty(Sections[0]).MinBy(section => Array.IndexOf(States, section.State))!;
        }
    }

    /// <summary>
    /// Identifies all sections. It changes with a decision only if that leaves an option to lead, because the owner would otherwise deny
    /// the option by the number under which she has read the job. The same holds for an open option that has outlived its job.
    /// </summary>
    public string Digest
    {
        get
        {
            if (Sections is [var only])
            {
                bool isOpenOption = only is { Ask.IsOptional: true, State: RequestState.Pending };
                return isOpenOption ? Ask.IdOf($"alone\n{only.Digest}") : only.Digest;
            }

            FiledSection[] named = Lead.Ask.IsOptional ? [Lead, .. Sections] : Sections;
            return Ask.IdOf(string.Concat(named.Select(section => section.Digest)));
        }
    }

    /// <summary>A required section after the first that the owner has denied, or null. No approval of the whole lifts that.</summary>
    public FiledSection? DeniedPart => Sections.Skip(1).FirstOrDefault(section => section.Decision.IsRefusal && !section.Ask.IsOptional);

    /// <summary>Whether the owner has read all of it that is pending.</summary>
    public bool WasShown => Pending.All(section => section.ShownVersion == section.Ask.Digest);

    /// <summary>Whether she has read another version, and has not decided since. An ID alone does not name a version.</summary>
    public bool HasChangedSinceShown => !WasShown && Pending.Any(section => section.ShownVersion is not "");

    private IEnumerable<FiledSection> Pending => Sections.Where(section => section.State == RequestState.Pending);

    public void MarkShown()
    {
        foreach (var section in Pending)
        {
            new DecisionStore(section.Place).MarkShown(section.Ask);
        }
    }

    /// <summary>The sections that a decision on the whole request changes. The one that lets the job start comes last.</summary>
    /// <remarks>
    /// A denial names only the lead. Otherwise denying a job for its limits would also deny its code, and so the analyst's corrected job.
    /// </remarks>
    public FiledSection[] SectionsFor(RequestState decision)
    {
        if (Sections.Length == 1 || decision == RequestState.Denied)
        {
            return [Lead];
        }

        var changed = Sections.Where(section => section.State != decision && !section.IsDeniedOption && !section.Decision.IsClosed);
        return [.. changed.Reverse()];
    }

    private static int RankOf(FiledSection section)
    {
        int rank = Array.IndexOf(Leading, section.Ask.Kind);
        return rank >= 0 ? rank : Leading.Length + (section.Ask.IsOptional ? 1 : 0);
    }
}
