namespace DemoFl.Simulation;

/// <summary>The ways in which a server hides a run's fixed parties from the sites whose policies do not demand them.</summary>
internal enum Concealment
{
    None,

    /// <summary>At the join only.</summary>
    AtTheJoin,

    /// <summary>Also in the requests that those sites get.</summary>
    InTheirRequests,

    /// <summary>Also in everybody's requests.</summary>
    InAllRequests,
}

/// <summary>The kinds of jobs, which differ in the entries that they leave at a site.</summary>
internal enum JobKind
{
    /// <summary>Training by a trainer or a job's code.</summary>
    Trainer,

    /// <summary>Training on a table, which also logs its attempts and its preparation.</summary>
    Table,

    /// <summary>A query at level strict, whose changed sites the owners have accepted.</summary>
    Query,
}

/// <summary>One job of a simulated service.</summary>
/// <param name="Sites">Its sites, by the index of their residents.</param>
/// <param name="Waits">Whether it has fixed parties.</param>
/// <param name="Promises">Judges all jobs of the service.</param>
internal sealed record ServiceJob(IReadOnlyList<Site> Sites, bool Waits, ServicePromises Promises)
{
    public JobKind Kind { get; init; }

    public int KMin { get; init; }

    public bool Samples { get; init; }

    /// <summary>Whether the job admits only its sites. The other sites' nodes then try to join, and are rejected.</summary>
    public bool NamesSites { get; init; }

    /// <summary>The site whose policy refuses every round, or null.</summary>
    public Site? Unwilling { get; init; }

    /// <summary>Whether the server goes down once while it releases or commits a sum.</summary>
    public bool CrashesAtSum { get; init; }

    /// <summary>The job in the server's folder; null for a query and at a dishonest server, which compare nothing.</summary>
    public StoredJob? Stored { get; init; }

    public Concealment Concealment { get; init; }

    /// <summary>Whether the server neither crashes nor yields, and no node or link fails.</summary>
    public bool IsUndisturbed { get; init; }

    /// <summary>The sets of sites for which the job has left requests.</summary>
    public HashSet<ValueList<NodeId>> Requested { get; } = [];

    /// <summary>The parties that the coordinator has fixed; empty before.</summary>
    public ValueList<NodeId> Fixed { get; private set; }

    public ValueList<NodeId> Invited => new(Sites.Select(site => site.Id).OrderBy(id => id.Value));

    public void On(CoordinatorEffect effect)
    {
        if (effect is CoordinatorEffect.Journal { Entry: JournalEntry.PartiesRecorded { Record: { IsFixed: true } record } })
        {
            Fixed = new(record.Parties.Select(party => party.Node));
        }
    }

    public bool AnnouncesFixedPartiesTo(Site? site) => Concealment == Concealment.None || site is { DemandsFixedParties: true };

    /// <summary>The message as the server sends it to one site, or to a spare.</summary>
    public ServerMessage As(ServerMessage message, Site? site)
    {
        bool isStripped =
            Concealment == Concealment.InAllRequests || (Concealment == Concealment.InTheirRequests && !AnnouncesFixedPartiesTo(site));
        return isStripped && message is ServerMessage.RoundOpened opened
            ? opened with
            {
                Spec = opened.Spec with { HasFixedParties = false },
            }
            : message;
    }

    public override string ToString() =>
        $"{Kind}, sites [{string.Join(' ', Sites.Select(site => site.Name + (site.DemandsFixedParties ? "!" : "")))}], "
        + $"concealment {Concealment}, {Stored?.ToString() ?? "not stored"}";
}
