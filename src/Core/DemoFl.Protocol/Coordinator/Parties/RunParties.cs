using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// Chooses each round's parties by the run's <see cref="PartyLossPolicy"/>, and keeps the <see cref="PartyRecord"/> (promise P11). Every
/// change is journaled before the vector or the release that depends on it.
/// </summary>
internal sealed class RunParties(CoordinatorRules rules, Membership members, ExpectedSites expected, PartyRecord? stored)
{
    /// <summary>A party that fails in so many roll calls in a row is left out. A refusal or a missed deadline counts for all.</summary>
    private const int RollCallAttempts = 2;

    /// <summary>After so many failed roll calls, several groups are fixed without one: many parties are rarely all ready at once.</summary>
    private const int RollCallsForGroups = 3;

    private static readonly NextStep.End Overdue = new(false, "a party was absent for longer than party-deadline");

    public static readonly NextStep.End SeenTestRows = new(
        false,
        "the table's held-out rows have changed since the start model was trained, so the server would evaluate it on rows that it may "
            + "have seen. Start a new run with evaluate set to false, or with the earlier table, or without start"
    );

    private readonly PartyNotices _notices = new(rules, members);
    private readonly SiteInvitations _invitations = new(rules, members, stored);
    private readonly SiteSettlement _settlement = new(rules, members);
    private readonly Dictionary<NodeId, int> _missedRollCalls = [];
    private readonly Dictionary<NodeId, string> _names = [];
    private PartyRecord _record = stored ?? new PartyRecord(Parties: default);
    private RunGroups _groups = new(stored ?? new PartyRecord(Parties: default));
    private int _failedRollCalls;

    public bool NeedsRollCall => IsSettling || (rules.FixesParties && !IsFixed);

    /// <summary>The parties of the groups that the open round does without, because each lacks a member.</summary>
    public IReadOnlyList<RecordedParty> InIncompleteGroups { get; private set; } = [];

    /// <summary>Whether the roll call is still to come, and may do without the sites that are too small or away.</summary>
    public bool IsSettling => rules.SettleAfter is not null && !IsFixed;

    /// <summary>The number of parties that such a roll call waits for; null if there is none to come.</summary>
    public int? NeededToSettle => IsSettling ? _settlement.Needed : null;

    /// <summary>The end of the wait that <see cref="DelaysRollCall"/> has begun, or null.</summary>
    public TimeSpan? RollCallDeadline { get; private set; }

    /// <summary>The length of that wait if it began now, with the parties that are connected.</summary>
    public TimeSpan ComingRollCallWait => MayLeaveOut && members.PartyCount < rules.MinimumNodes ? rules.RollCallPatience : TimeSpan.Zero;

    public bool IsFixed => _record.IsFixed;

    /// <summary>The end of the run after the open round, because of a party's report; or null.</summary>
    public NextStep.End? Refusal { get; private set; }

    /// <summary>Whether the coming roll call does without the parties that are away for too long, or keep failing.</summary>
    private bool MayLeaveOut => NeedsRollCall && !IsSettling && !rules.NeedsEverySite;

    private bool KeepsGroups => rules.OnPartyLost == PartyLossPolicy.Groups;

    private bool TracksExposure => rules.OnPartyLost == PartyLossPolicy.Continue && !_record.IsSampledIndividually;

    /// <summary>Whether the roll call waits for the job's number of parties: a passing fault would leave one out for good.</summary>
    public bool DelaysRollCall(Func<NodeId, bool> isEligible, TimeSpan now)
    {
        if (IsSettling)
        {
            return _names.Keys.Count(isEligible) < _settlement.Needed;
        }

        if (NeedsRollCall && rules.NeedsEverySite)
        {
            string[] present = [.. _names.Where(party => isEligible(party.Key)).Select(party => party.Value)];
            return present.Length < rules.MinimumNodes || expected.Required.Except(present).Any();
        }

        if (!NeedsRollCall || RollCallDeadline <= now)
        {
            return false;
        }

        int accounted = _names.Keys.Count(party => isEligible(party) || _missedRollCalls.GetValueOrDefault(party) >= RollCallAttempts);
        if (accounted >= rules.MinimumNodes)
        {
            RollCallDeadline = null;
            return false;
        }

        RollCallDeadline ??= now + rules.RollCallPatience;
        return true;
    }

    /// <summary>The step with the fixed set as its parties, if there is one, and the question cannot do with some of its groups.</summary>
    public NextStep Bind(NextStep next)
    {
        if (!IsFixed || next is not NextStep.Ask { Question: var question })
        {
            return next;
        }

        // A question that was bound to a run's only group is released once newcomers have formed another.
        bool takesAnyGroups = question.TakesAnyGroups && _groups.AreSeveral;
        if (!takesAnyGroups && !question.Exactly.IsEmpty)
        {
            return next;
        }

        return new NextStep.Ask(
            question with
            {
                Exactly = takesAnyGroups ? [] : [.. _record.Parties.Select(party => party.Node)],
                Without = question.Without ?? new Abandonment(rules.PartyDeadline, Overdue),
            }
        );
    }

    /// <summary>Whether the record has this party.</summary>
    public bool Includes(NodeId party) => _record.Parties.Any(recorded => recorded.Node == party);

    /// <inheritdoc cref="CoordinatorInput.SitesDeciding"/>
    public ValueList<string> Deciding { get; set; }

    /// <summary>The absent parties that a run waits for although its sums can lack some: see <see cref="RunGroups.Missing"/>.</summary>
    public ImmutableArray<NodeId> Missing(Func<NodeId, bool> isThere, bool awaitsAll)
    {
        var missing = _groups.Missing(isThere, awaitsAll);
        if (Deciding.Count == 0 || !missing.IsEmpty)
        {
            return missing;
        }

        var deciding = _names.Where(party => Deciding.Contains(party.Value)).Select(party => party.Key);
        var expected = deciding.Where(party => rules.OnPartyLost == PartyLossPolicy.Continue || (_record.HasGroups && Includes(party)));
        return [.. expected.Where(party => !isThere(party))];
    }

    /// <summary>Gives the newcomers groups of their own, once they are k. One who joined an earlier group would be exposed.</summary>
    public void GroupNewcomers(Func<NodeId, bool> isEligible, List<CoordinatorEffect> effects)
    {
        if (!KeepsGroups || !IsFixed)
        {
            return;
        }

        var ungrouped = _names.Keys.Except(_record.Parties.Select(party => party.Node)).Where(isEligible);
        NodeId[] newcomers = [.. ungrouped.Where(party => _missedRollCalls.GetValueOrDefault(party) < RollCallAttempts)];
        if (newcomers.Length >= rules.KMin)
        {
            Store(RunGroups.Extend(_record, newcomers.Select(Named), rules.KMin), effects);
        }
    }

    /// <summary>Adds the absent parties and the remedy to the outcome of a run that has waited in vain.</summary>
    public NextStep Explain(NextStep next, IEnumerable<NodeId> absent)
    {
        if (!ReferenceEquals(next, Overdue))
        {
            return next;
        }

        var names = _record.Parties.IntersectBy(absent, party => party.Node).Select(party => party.Name).Order(StringComparer.Ordinal);
        return Overdue with
        {
            Reason =
                $"{Overdue.Reason} ({string.Join(", ", names.Take(10))}), and a sum without it would reveal its part; "
                + "resume the run when it is back with the same key, or start a new job",
        };
    }

    /// <summary>The parties of a question that names none.</summary>
    public IEnumerable<Member> Select(Question question, PartyDraw draw, List<CoordinatorEffect> effects)
    {
        if (IsSettling)
        {
            return draw.Eligible;
        }

        int eligible = draw.Eligible.Count;
        int wanted = question.PartiesOf(eligible, rules);

        // A task that takes all parties has entered them in the owners' disclosure logs, which would refuse a smaller set.
        if (NeedsRollCall && question is not SubjectQuestion { TakesAll: true })
        {
            var byMisses = draw.Eligible.OrderBy(MissesOf);
            int fewest = MayLeaveOut ? rules.KMin : rules.MinimumNodes;
            Member[] called = [.. byMisses.Where((member, index) => index < fewest || Stays(member))];
            bool hasSeveralGroups = KeepsGroups && question.TakesAnyGroups && called.Length >= 2 * rules.KMin;
            if (!hasSeveralGroups || (wanted == eligible && _failedRollCalls < RollCallsForGroups))
            {
                return called.Take(question.PartiesOf(eligible, rules with { Fraction = 1 }));
            }

            Fix([.. called.Select(member => member.Node)], effects);

            bool Stays(Member member) => MissesOf(member) < RollCallAttempts || (!MayLeaveOut && IsRequired(member.Name));
        }

        if (_record.HasGroups)
        {
            return SelectWholeGroups(question, draw);
        }

        if (!TracksExposure || wanted == eligible)
        {
            return draw.Individually(question, rules);
        }

        bool canGroup = eligible >= 2 * rules.KMin || _record.Parties.Any(party => party.Group > 0);
        if (canGroup && question.Weights.IsEmpty)
        {
            Store(SamplingGroups.Assign(_record, draw.Eligible, rules), effects);
            return SamplingGroups.Draw(_record, draw, question, rules);
        }

        // The job has enough parties for groups, and some are away. Individual draws would expose all of them.
        if (question.Weights.IsEmpty && rules.MinimumNodes >= 2 * rules.KMin && eligible <= rules.Encoding.MostParties)
        {
            return draw.Eligible;
        }

        Store(_record with { IsSampledIndividually = true }, effects);
        return draw.Individually(question, rules);
    }

    /// <summary>Tells the parties of the job's set. Returns the request, which states whether they are fixed, and their groups.</summary>
    public RoundOrder Announce(RoundOrder round, List<CoordinatorEffect> effects)
    {
        // A roll call states the groups that it is about to fix.
        var record = KeepsGroups && !IsFixed ? RecordOf(round.Participants) : _record;
        var groups = ReferenceEquals(record, _record) ? _groups : new RunGroups(record);
        round = round with { HasFixedParties = rules.FixesParties, Groups = groups.Of(round.Participants) };
        _invitations.Before(round, record, effects);
        return round;
    }

    /// <summary>Fixes the set, after a roll call that all of these parties have answered.</summary>
    public void Fix(ImmutableArray<NodeId> parties, List<CoordinatorEffect> effects) => Fix(parties, tooSmall: [], effects);

    /// <summary>
    /// The question for a roll call. A query has its own dry run. Parties that hold their answers back would compute and log them for a
    /// set that may not be the job's, so they get a round that asks nothing.
    /// </summary>
    public Question RollCallOf(Question question, ImmutableArray<NodeId> parties)
    {
        if (IsSettling && rules.OnPartyLost == PartyLossPolicy.Wait && question is SubjectQuestion asked)
        {
            question = asked with { Terms = asked.Terms with { Content = default, Length = 1 }, HasPlaceForEachParty = false };
        }

        return question with
        {
            Exactly = parties,
        };
    }

    /// <summary>Fixes the set without the parties that have failed a roll call by being too small.</summary>
    /// <returns>The end of the run if fewer than k_min would remain; otherwise null.</returns>
    public NextStep.End? Settle(CoordinatorRound round, List<CoordinatorEffect> effects)
    {
        if (!IsSettling || SiteSettlement.TooSmallIn(round) is not [_, ..] small)
        {
            return null;
        }

        ImmutableArray<NodeId> remaining = [.. round.Spec.Participants.Except(small)];
        string[] names = Array.ConvertAll(small, party => _names[party]);
        if (remaining.Length < rules.KMin)
        {
            return _settlement.TooFew(names, remaining.Length);
        }

        Fix(remaining, names, effects);
        return null;
    }

    /// <summary>The end of the run if a site that it needs has refused the roll call for good; otherwise null.</summary>
    public NextStep.End? RequireEverySite(CoordinatorRound round)
    {
        // Refusals that end the run anyway have their own wording.
        if (!NeedsRollCall || IsSettling || MayLeaveOut || round.FinalRefusals.Count > 0)
        {
            return null;
        }

        NodeId[] refusing = [.. round.Spec.Participants.Where(HasRefused)];
        bool areEnoughLeft = round.Spec.Participants.Length - refusing.Length >= rules.MinimumNodes;
        foreach (var party in refusing)
        {
            if (round.AbsenceOf(party) is not (_, var reason) || (areEnoughLeft && !IsRequired(_names[party])))
            {
                continue;
            }

            bool lacksGradients = members.Find(party) is { IsSgdOnly: true } && rules.Options is { IsLbfgs: true };
            string cause = lacksGradients
                ? "its custom trainer cannot take part in an exact fit. Set on-party-lost to continue, which then trains by SGD"
                : $"{reason}. Fix that and resume the run";
            return new NextStep.End(false, $"the job needs {_names[party]}, but {cause}, or set sites to the others' names or to any");
        }

        return null;

        bool HasRefused(NodeId party) => round.AbsenceOf(party)?.Cause == OutCause.Declined && round.DeclineOf(party).IsFinal;
    }

    /// <summary>Whether the run does without this site, or is about to, so that its absence from a round is no news.</summary>
    public bool DoesWithout(string site) =>
        IsSettling ? _settlement.Away.Contains(site) : _record.TooSmall.Contains(site) || _record.Away.Contains(site);

    public void OnSitesAway(ValueList<string> sites) => _settlement.Away = sites;

    /// <summary>Counts a sum as revealed before any leader is asked for it: even a broken release unmasks a prefix.</summary>
    public void BeforeRelease(RoundOrder round, PartySet intersection, List<CoordinatorEffect> effects)
    {
        if (TracksExposure)
        {
            Store(RecordAfter(round, [.. intersection.Contributions.Select(contribution => contribution.Party)]), effects);
        }
    }

    /// <summary>
    /// Whether the sum of all participants may be revealed even if its round aborts: the record accounts for it already, and its
    /// repeat has the same parties, or counts under the run's policy. Sampling and a query's first round choose theirs anew.
    /// </summary>
    public bool CountsAsReleased(RoundOrder round, Question question)
    {
        bool keepsParties = question.Exactly.IsEmpty
            ? question is TrainingQuestion && round.Participants.Length == members.PartyCount
            : question.Without?.Then is not NextStep.Ask;
        return keepsParties && (!TracksExposure || RecordAfter(round, [.. round.Participants]) == _record);
    }

    /// <summary>Notes the parties that made a roll call fail.</summary>
    public void Conclude(CoordinatorRound round)
    {
        InIncompleteGroups = [];
        _failedRollCalls += NeedsRollCall ? 1 : 0;
        foreach (var party in NeedsRollCall ? round.Spec.Participants : [])
        {
            int misses = _missedRollCalls.GetValueOrDefault(party);
            _missedRollCalls[party] = round.AbsenceOf(party)?.Cause switch
            {
                null => 0,
                OutCause.Late => misses + RollCallAttempts,
                OutCause.Declined when round.DeclineOf(party).IsFinal => misses + RollCallAttempts,
                OutCause.Declined when round.DeclineOf(party) is { Kind: not DeclineKind.Outage, Cause: not DeclineCause.NoKeys } => misses
                    + 1,
                _ => misses,
            };
        }
    }

    public void OnArrived(Member member, List<CoordinatorEffect> effects)
    {
        _names[member.Node] = member.Name;
        _invitations.OnArrived(member);
        _notices.OnArrived(member, _record, effects);
    }

    /// <summary>Warns that a party's held-out rows may have trained the model. Returns true if the run is refused instead.</summary>
    public bool OnHeldOutSeen(List<CoordinatorEffect> effects)
    {
        if (rules.SharesTestRows)
        {
            Refusal = SeenTestRows;
            return true;
        }

        _notices.OfSeenRows(effects);
        return false;
    }

    private void Fix(ImmutableArray<NodeId> parties, string[] tooSmall, List<CoordinatorEffect> effects)
    {
        RollCallDeadline = null;
        var record = RecordOf(parties);
        Store(IsSettling ? _settlement.WithMissing(record, tooSmall) : record, effects);
    }

    private PartyRecord RecordOf(ImmutableArray<NodeId> fixedParties) =>
        KeepsGroups
            ? RunGroups.Extend(new PartyRecord(Parties: default), fixedParties.Select(Named), rules.KMin)
            : new PartyRecord(new ValueList<RecordedParty>(fixedParties.Select(Named))) { IsFixed = true };

    private IEnumerable<Member> SelectWholeGroups(Question question, PartyDraw draw)
    {
        var eligible = draw.Eligible.Select(member => member.Node).ToHashSet();
        InIncompleteGroups = _groups.Incomplete(eligible.Contains);
        var whole = _record.Parties.Except(InIncompleteGroups).Select(party => party.Node).ToHashSet();
        Member[] present = [.. draw.Eligible.Where(member => whole.Contains(member.Node))];
        bool samples = question.PartiesOf(present.Length, rules) < present.Length;
        return samples ? SamplingGroups.Draw(_record, draw with { Eligible = present }, question, rules) : present;
    }

    private PartyRecord RecordAfter(RoundOrder round, HashSet<NodeId> summed) =>
        _record.Including(summed.Select(Named)).AfterSum(summed, isEvaluation: round.EvaluatesModel);

    private bool IsRequired(string site) => rules.Sites.Contains(site) || expected.Required.Contains(site);

    private int MissesOf(Member member) => _missedRollCalls.GetValueOrDefault(member.Node);

    private RecordedParty Named(NodeId party) => new(party, _names[party]);

    private void Store(PartyRecord record, List<CoordinatorEffect> effects)
    {
        if (record != _record)
        {
            _record = record;
            _groups = new RunGroups(record);
            effects.Add(new CoordinatorEffect.Journal(new JournalEntry.PartiesRecorded(record)));
            _notices.Review(record, effects);
        }
    }
}
