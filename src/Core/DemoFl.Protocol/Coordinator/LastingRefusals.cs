namespace DemoFl.Protocol;

/// <summary>
/// Decides whether the refusals that no retry changes end a run. A query ends if they put its round's k_min out of reach
/// (<see cref="CoordinatorRules.EndsAtRefusal"/>). Another run may repeat a round with other parties, so its refusals add up from one
/// attempt to the next, until too few parties are left (<see cref="CoordinatorRules.EndsWithoutWillingParties"/>).
/// </summary>
internal sealed class LastingRefusals(CoordinatorRules rules, Membership members, Func<Member, bool> objectsToLeaders)
{
    private readonly List<CoordinatorEvent.Refused> _refusals = [];

    /// <summary>The number of refusals with which the question can still have a sum; null if none ends the run.</summary>
    private int? _tolerated;

    /// <summary>The number of parties that the job expects, or the most that it has had.</summary>
    private int _expected = Math.Max(rules.MinimumNodes, rules.InvitedSites.Count);

    /// <summary>The refusals that end the run if the open round aborts; otherwise none.</summary>
    public IReadOnlyList<CoordinatorEvent.Refused> Final { get; private set; } = [];

    public void Open(RoundOrder round, Question question)
    {
        Final = [];
        if (rules.EndsAtRefusal)
        {
            _refusals.Clear();
            _tolerated = round.Participants.Length - round.KMin;
            return;
        }

        var needs = new RoundNeeds(rules, question);
        var parties = members.Unsorted.Where(needs.MaySelect).Select(member => member.Node).Union(round.Participants).ToHashSet();
        _refusals.RemoveAll(refusal => !parties.Contains(refusal.Node));
        _expected = Math.Max(_expected, parties.Count);
        _tolerated = null;
        if (rules.EndsWithoutWillingParties && !HasAlternative(question))
        {
            // A party that is away has not refused, and may be back for the next attempt.
            _tolerated = needs.IsMetBy(_expected - 1, _expected) ? _expected - rules.KMin : 0;
        }
    }

    /// <summary>Takes the decline of a party that has not uploaded, and returns whether it ends the run.</summary>
    /// <param name="refused">The decline as an event.</param>
    /// <param name="decline">The decline.</param>
    /// <param name="hasLostLeader">Whether the round has lost a leader. The party may refuse only the replacement.</param>
    public bool Add(CoordinatorEvent.Refused refused, Decline decline, bool hasLostLeader)
    {
        // Continuing without a party that objects to the job's sites would make another changed set, even if others decline later.
        if (decline.Cause == DeclineCause.ChangedSites)
        {
            _tolerated = 0;
        }
        else if (_tolerated is null || !IsLasting(refused.Node, decline, hasLostLeader))
        {
            return false;
        }

        _refusals.RemoveAll(earlier => earlier.Node == refused.Node);
        _refusals.Add(refused);
        Final = _refusals.Count > _tolerated ? [.. _refusals] : [];
        return Final.Count > 0;
    }

    /// <summary>Forgets the refusals, because a round has had a sum.</summary>
    public void Clear() => _refusals.Clear();

    private static bool HasAlternative(Question question) =>
        question is TrainingQuestion { IfSkipped: not null } or SubjectQuestion { IfSkipped: not null } or { Without.Then: NextStep.Ask };

    private bool IsLasting(NodeId party, Decline decline, bool hasLostLeader)
    {
        if (rules.EndsAtRefusal)
        {
            return decline.IsFinal;
        }

        bool isAboutLeaders = hasLostLeader || (members.Find(party) is { } member && objectsToLeaders(member));
        return decline.IsFinal && !isAboutLeaders;
    }
}
