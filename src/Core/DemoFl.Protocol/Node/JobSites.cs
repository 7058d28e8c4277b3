namespace DemoFl.Protocol;

/// <summary>
/// Compares a job's sites with those of the dataset's earlier jobs, and records them before a vector leaves (promise P12). A job has one
/// set: its fixed parties, or else its invited sites, or at level strict those that it has had in a round. Samples, dropouts and failed
/// roll calls add none.
/// </summary>
internal sealed class JobSites(RunId run, ISiteRecord record)
{
    private readonly List<SiteSet> _sets = [.. RecordedSets.In(record)];
    private readonly Hash256[] _digests = RecordedSets.DigestsIn(record);
    private ValueList<NodeId> _invited;
    private ValueList<int> _invitedGroups;

    /// <summary>The run's recorded fixed parties, or null.</summary>
    public SiteSet? Fixed => _sets.Find(set => set.Run == run && set.Kind == SiteSetKind.Fixed);

    private SiteSet? Own => _sets.FindLast(set => set.Run == run && set.Kind != SiteSetKind.Query);

    public void Invite(ServerMessage.SitesInvited invitation)
    {
        _invited = invitation.Sites;
        _invitedGroups = invitation.Groups;
    }

    /// <summary>The refusal of a round whose sites need the owner's approval, or null.</summary>
    /// <param name="round">The round request.</param>
    /// <param name="isFixed">Whether its parties are those of every round.</param>
    /// <param name="mayExpose">Whether the run's own sums can differ by one site.</param>
    public Decline? Refusal(RoundOrder round, bool isFixed, bool mayExpose)
    {
        // A sample stands for the job's sites if the server has not named them.
        var set = SetOf(round, isFixed) ?? new SiteSet(run, round.Participants, SiteSetKind.Invited, record.KMin);

        // The owner decides before her first vector. A newcomer does not ask her again.
        if (mayExpose && Own is null && record.AskToContinue(set.Sites) is { } unapproved)
        {
            return new Decline(DeclineCause.ChangedSites, unapproved);
        }

        if (ChangeIn(set) is { } exposed && record.Ask(set.Sites, exposed) is { } reason)
        {
            return new Decline(DeclineCause.ChangedSites, reason);
        }

        // A set may be known only because it was approved for an earlier job.
        if (Own?.Sites != set.Sites && record.AskAgain(set.Sites) is { } revoked)
        {
            return new Decline(DeclineCause.ChangedSites, revoked);
        }

        return null;
    }

    /// <summary>Records the set of a round that <see cref="Refusal"/> has admitted. It is known from then on.</summary>
    public void BeforeVector(RoundOrder round, bool isFixed, List<NodeEffect> effects)
    {
        if (SetOf(round, isFixed) is not { } set)
        {
            return;
        }

        var own = Own;
        if (own is null || own.Sites != set.Sites || own.Kind != set.Kind)
        {
            _sets.RemoveAll(IsEarlierStage);
            _sets.Add(set);
            effects.Add(new NodeEffect.RecordSites(set));
        }
    }

    /// <summary>Null if the round has a sample of the job's sites, and the server has not named them all.</summary>
    private SiteSet? SetOf(RoundOrder round, bool isFixed)
    {
        // An invitation is only the server's word, on which no approval may depend.
        if (isFixed || record.DemandsFixedParties)
        {
            return new SiteSet(run, round.Participants, SiteSetKind.Fixed, record.KMin);
        }

        if (round.HasGroups && _invitedGroups.Count > 0 && !round.Participants.Except(_invited).Any())
        {
            return new SiteSet(run, _invited, SiteSetKind.Invited, record.KMin) { Groups = _invitedGroups };
        }

        if (record.SamplesParties && _invited.Count == 0)
        {
            return null;
        }

        // An invited site that is away would hide the change. Only among samples is there nothing else to go by.
        var invited = record.IsStrict && !record.SamplesParties ? default : _invited;
        return new SiteSet(run, [.. round.Participants, .. invited, .. Own?.Sites ?? default], SiteSetKind.Invited, record.KMin);
    }

    /// <summary>The sites that a new set exposes; none if only a digest differs. Null if the set is known or far from all others.</summary>
    private ValueList<NodeId>? ChangeIn(SiteSet set)
    {
        var same = _sets.Where(earlier => earlier.Kind != SiteSetKind.Query && earlier.Sites == set.Sites);

        // A total is a sum over whole groups, whatever they are.
        bool isKnown = same.Any(earlier => set.Groups.Count == 0 || earlier.Groups == set.Groups);
        if (isKnown || _digests.Contains(FixedParties.DigestOf(set.Sites)))
        {
            return null;
        }

        // The server chooses run ids, so a set under this run's id counts too, unless it is the one that a newcomer extends.
        bool grows = set.Kind == SiteSetKind.Invited;
        var others = _sets.Where(earlier => !(grows && IsEarlierStage(earlier)));
        var exposed = others.SelectMany(set.ExposedWith);
        var sites = new ValueList<NodeId>(exposed.Distinct());
        return sites.Count > 0 || HasUnnamedSet() ? sites : null;
    }

    private bool IsEarlierStage(SiteSet set) => set.Run == run && set.Kind == SiteSetKind.Invited;

    /// <summary>A digest shows only whether two sets are equal, so any other set may be close to it.</summary>
    private bool HasUnnamedSet() => _digests.Except(_sets.Select(known => FixedParties.DigestOf(known.Sites))).Any();
}
