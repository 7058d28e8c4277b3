namespace DemoFl.Simulation;

/// <summary>A site as it outlives a service's jobs: its key, its owner's policy and decisions, and its disk.</summary>
internal sealed class Site(string name, NodeId id, bool demandsFixedParties)
{
    public string Name => name;

    public NodeId Id => id;

    /// <summary>Whether its policy has <c>fixed-parties</c>.</summary>
    public bool DemandsFixedParties => demandsFixedParties;

    /// <summary>False while it stores only a digest for each run with fixed parties, like those that release 6 has left.</summary>
    public bool IsUpgraded { get; set; } = true;

    public Dictionary<RunId, StoredDigest> Digests { get; } = [];

    public List<SiteSet> Entries { get; } = [];

    public HashSet<ValueList<NodeId>> Requests { get; } = [];

    public HashSet<ValueList<NodeId>> Approved { get; } = [];

    /// <summary>Adds the site's disk and policy to the settings of one session.</summary>
    public NodeSettings Equip(NodeSettings settings, ServiceJob job) =>
        settings with
        {
            Sites = IsUpgraded && job.Kind != JobKind.Query ? new Record(this, job) : null,
            StoredParties = Digests.GetValueOrDefault(settings.Run)?.Digest,
            PartyRule = (_, _) => job.Unwilling == this ? new PartyRefusal("the job is forbidden", "its owner's policy") : null,
        };

    /// <summary>Logs a round's parties as a table at level strict does, whether or not the round has a sum.</summary>
    public void BeforeAnswer(ServiceJob job, RoundOrder round)
    {
        if (job.Kind == JobKind.Query)
        {
            Entries.Add(new SiteSet(round.Run, round.Participants, SiteSetKind.Query, kMin: 0));
        }
        else if (job.Kind == JobKind.Table && IsUpgraded)
        {
            Entries.Add(new SiteSet(round.Run, round.Participants, SiteSetKind.Attempt, kMin: 0));
            Entries.Add(new SiteSet(round.Run, round.Participants, SiteSetKind.Preparation, kMin: 0));
        }
    }

    /// <summary>The files and requests. The node's machine decides which of the entries count.</summary>
    private sealed class Record(Site site, ServiceJob job) : ISiteRecord
    {
        public IReadOnlyList<SiteSet> Entries { get; } = [.. site.Entries];

        public IReadOnlyList<StoredDigest> Digests { get; } = [.. site.Digests.Values];

        public int KMin => job.KMin;

        public bool SamplesParties => job.Samples;

        public bool DemandsFixedParties => site.DemandsFixedParties;

        public bool IsStrict => false;

        public string? AskToContinue(ValueList<NodeId> sites) => null;

        public string? AskAgain(ValueList<NodeId> sites) => null;

        public string? Ask(ValueList<NodeId> sites, ValueList<NodeId> exposed)
        {
            if (site.Approved.Contains(sites))
            {
                return null;
            }

            site.Requests.Add(sites);
            job.Promises.OnAsked(job, site, sites);
            return "its owner has not approved the changed sites";
        }
    }
}
