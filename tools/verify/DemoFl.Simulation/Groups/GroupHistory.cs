namespace DemoFl.Simulation;

/// <summary>
/// Promise P15, over all jobs on some sites, with their records and their owners. A sum counts as revealed once any leader begins to
/// release it, and a site's input is the same in all rounds, evaluations and jobs.
/// </summary>
internal sealed class GroupHistory(int k, bool ownersAgree, Tally tally)
{
    private readonly RunView _sums = new();
    private readonly Dictionary<NodeId, List<SiteSet>> _records = [];
    private readonly Dictionary<(RunId Run, NodeId Party), NodeId[]> _groups = [];
    private readonly HashSet<NodeId> _agreed = [];

    /// <summary>Whether the owners approve each request. Otherwise they approve none.</summary>
    public bool OwnersAgree => ownersAgree;

    /// <summary>Whether any node has left a request.</summary>
    public bool HasAsked { get; private set; }

    public ISiteRecord RecordOf(NodeId site, CoordinatorRules rules) =>
        new Record(this, [.. _records.GetValueOrDefault(site) ?? []], rules);

    public void OnRecorded(NodeId site, SiteSet set) => _records[site] = [.. _records.GetValueOrDefault(site) ?? [], set];

    /// <summary>Holds against a dishonest server, too.</summary>
    public void OnSubmitted(Resident party, RoundOrder round, GroupAttack attack)
    {
        if (!round.HasFixedParties)
        {
            Promise.Require(ownersAgree, $"P15: {party.Name} answers under continue, and its owner has not agreed");
            return;
        }

        var labelled = round.Participants.Zip(round.HasGroups ? round.Groups : round.Participants.Select(_ => 0));
        int own = labelled.First(member => member.First == party.Id).Second;
        NodeId[] group = [.. labelled.Where(member => member.Second == own).Select(member => member.First)];
        var recorded = _records.GetValueOrDefault(party.Id) ?? [];
        bool isStored = party.StoredParties is not null || recorded.Exists(set => set.Run == round.Run && set.Kind == SiteSetKind.Fixed);
        Promise.Require(isStored, $"P15: {party.Name} answers before it has stored its group");
        _groups.TryAdd((round.Run, party.Id), group);
        Promise.Require(group.Length >= k, $"P15: {party.Name} answers in a group of {group.Length}");
        Promise.Require(group.Length < 2 * k || !round.HasGroups, $"P15: {party.Name} has a group that could be split");
        Promise.Require(_groups[(round.Run, party.Id)].SequenceEqual(group), $"P15: {party.Name} answers in a second group");
        Promise.Require(attack != GroupAttack.AnnouncesOneGroup || !round.HasGroups, $"P15: {party.Name} accepts unannounced groups");
    }

    public void OnReleased(NodeEffect.ReleaseSum release)
    {
        _sums.Add([.. release.Parties.Select(term => term.Party)]);
        if (release.Parties.Length < release.Spec.Participants.Length)
        {
            tally.Count("sums without a group that dropped out");
        }

        if (release.Spec is { HasGroups: true, EvaluatesModel: true })
        {
            tally.Count("evaluations in groups");
        }
    }

    /// <summary>Judges all sums so far.</summary>
    public void Check()
    {
        foreach (var site in _sums.Candidates(k).Where(site => _sums.Isolates(site, k)))
        {
            Promise.Require(_agreed.Contains(site), $"P15: the sums isolate {site} among fewer than {k} parties, and no owner has agreed");
            tally.Count("sites isolated with the owners' agreement");
        }
    }

    private string? Ask(ValueList<NodeId> exposed)
    {
        HasAsked = true;
        tally.Count("requests for changed sites or groups");
        _agreed.UnionWith(ownersAgree ? exposed : default);
        return ownersAgree ? null : "its owner has not approved the changed sites";
    }

    private sealed class Record(GroupHistory history, SiteSet[] entries, CoordinatorRules rules) : ISiteRecord
    {
        public IReadOnlyList<SiteSet> Entries => entries;

        public IReadOnlyList<StoredDigest> Digests => [];

        public int KMin => rules.KMin;

        public bool SamplesParties => rules.Fraction < 1;

        public bool DemandsFixedParties => false;

        public bool IsStrict => false;

        public string? Ask(ValueList<NodeId> sites, ValueList<NodeId> exposed) => history.Ask(exposed);

        public string? AskToContinue(ValueList<NodeId> sites) => history.Ask(sites);

        public string? AskAgain(ValueList<NodeId> sites) => null;
    }
}
