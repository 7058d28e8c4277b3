namespace DemoFl.Protocol;

/// <summary>
/// Decides whether the parties that the next round needs can take part: they are connected, have keys for the term, and accept its
/// leaders. It also times the wait for parties that lack only their keys, after which a new term gives them another chance.
/// </summary>
internal sealed class PartyReadiness(
    CoordinatorRules rules,
    Membership members,
    Candidacy candidacy,
    LeaderTerm leaders,
    RunParties parties,
    RunState run
)
{
    /// <summary>The reported wait for owners who refuse the seated leaders; null if none holds the next round up.</summary>
    private CoordinatorEvent.WaitingForCandidates? _obstacle;

    /// <summary>Whether a term was begun for the sake of missing keys, and the round's parties have not been complete since.</summary>
    private bool _hasRekeyed;

    /// <summary>Whether the next round waits for owners who refuse the seated leaders.</summary>
    public bool IsObstructed => _obstacle is not null;

    /// <summary>When a new term begins, because parties that the next round needs are connected but still lack keys.</summary>
    public TimeSpan? RekeyDeadline { get; private set; }

    /// <summary>The number of parties that can take part in a round now.</summary>
    public int EligibleCount => rules.EffectiveLeaders == 0 ? members.PartyCount : members.KeyedPartyCount;

    /// <summary>Whether a node can take part in a round now.</summary>
    public bool IsEligible(NodeId node) =>
        members.Find(node) is { HasData: true } && (rules.EffectiveLeaders == 0 || members.IsKeyed(node));

    /// <summary>An owner whose list holds the run up counts as absent, so that the task's deadline for absent parties applies.</summary>
    public bool IsAvailable(NodeId node) =>
        members.Find(node) is { HasData: true } party && (!IsObstructed || !candidacy.Objects(party, leaders.Seated));

    /// <summary>A party for whose keys a term was begun is absent until it has them, so that such terms have an end.</summary>
    public bool CountsAsPresent(NodeId node) => IsAvailable(node) && (!_hasRekeyed || IsEligible(node));

    /// <summary>The wait for the parties that the next round lacks, or null. It may start the roll call's deadline.</summary>
    public CoordinatorEvent? AwaitParties(TimeSpan now)
    {
        if (run.Missing(IsEligible) is { IsEmpty: false } missing)
        {
            return new CoordinatorEvent.WaitingForParties(missing);
        }

        if (parties.DelaysRollCall(IsEligible, now))
        {
            return new CoordinatorEvent.WaitingForNodes(members.KeyedPartyCount, rules.MinimumNodes);
        }

        return null;
    }

    /// <summary>Describes a wait in the phase <see cref="CoordinatorPhase.Awaiting"/>. It changes no state.</summary>
    public CoordinatorEvent DescribeWait()
    {
        if (_obstacle is not null)
        {
            return _obstacle;
        }

        if (run.Missing(IsEligible) is [_, ..] missing)
        {
            return new CoordinatorEvent.WaitingForParties(missing);
        }

        return new CoordinatorEvent.WaitingForNodes(members.Unsorted.Count(member => IsEligible(member.Node)), rules.MinimumNodes);
    }

    /// <summary>Ends the wait for owners who refuse the leaders, and returns it; null if there was none.</summary>
    public CoordinatorEvent.WaitingForCandidates? ClearObstacle()
    {
        var reported = _obstacle;
        _obstacle = null;
        return reported;
    }

    /// <summary>Looks for needed owners who refuse the seated leaders, and reports the wait unless it equals the reported one.</summary>
    public void FindObstacle(CoordinatorEvent.WaitingForCandidates? reported, List<CoordinatorEffect> effects)
    {
        _obstacle = candidacy.Obstacle(leaders.Seated);
        if (_obstacle is not null && _obstacle != reported)
        {
            effects.Add(new CoordinatorEffect.Report(_obstacle));
        }
    }

    /// <summary>Keeps <see cref="RekeyDeadline"/> running for as long as the run waits for nothing but keys.</summary>
    public void WatchKeys(bool awaitsParties, TimeSpan now)
    {
        if (awaitsParties && LacksOnlyKeys())
        {
            RekeyDeadline ??= now + rules.KeyDeadline;
        }
        else
        {
            RekeyDeadline = null;
        }
    }

    /// <summary>Notes that a term begins because <see cref="RekeyDeadline"/> has passed.</summary>
    public void BeginRekeying() => _hasRekeyed = true;

    /// <summary>Notes that the next round has its parties.</summary>
    public void EndRekeying() => _hasRekeyed = false;

    private bool LacksOnlyKeys() =>
        parties.IsFixed ? run.Missing(IsAvailable).IsEmpty : parties.NeedsRollCall && members.KeyedPartyCount < members.PartyCount;
}
