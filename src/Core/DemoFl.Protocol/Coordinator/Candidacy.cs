namespace DemoFl.Protocol;

/// <summary>
/// Decides which nodes may lead: those that are willing, that the job and the roster allow, and that the owners' lists accept.
/// Election, rotation and replacement all ask here. Nodes enforce their own lists, which the coordinator follows for liveness.
/// </summary>
internal sealed class Candidacy(CoordinatorRules rules, Membership members)
{
    /// <summary>Elections without a commit, after which a list is suspected of naming faulty leaders.</summary>
    private const int FutileElections = 4;

    /// <summary>The rounds for which only the lists of needed owners count after that.</summary>
    private const int RelaxedRounds = 10;

    private const int NamesShown = 5;

    private readonly HashSet<string> _named = [.. rules.Candidates];
    private readonly HashSet<string> _inRoster = [.. rules.RosterCandidates];
    private RoundNeeds _needs = new(rules, question: null);

    /// <summary>The nodes to which the last review limited the candidates; null if it did not.</summary>
    private HashSet<NodeId>? _shortlist;
    private int _elections;
    private int _relaxedRoundsLeft;

    /// <summary>Spares cost nothing to start, so they never hold every slot.</summary>
    public int MaxSpares => Math.Max(0, rules.EffectiveLeaders - 1);

    /// <summary>Whether connected nodes could fill all slots, whatever the owners' lists say. Asked after every input.</summary>
    public bool HasEnough => CanFill(members.Willing.Where(IsAllowed));

    private int Capacity => CapacityOf(members.Willing.Where(IsAllowed));

    public bool Admits(Member member) => IsAllowed(member) && _shortlist?.Contains(member.Node) != false;

    /// <summary>Whether a node only stands in for other candidates.</summary>
    public bool IsSpare(Member member) => !member.HasData && !rules.NamesCandidates;

    public int SparesIn(IEnumerable<Seat> seats) => seats.Count(seat => members.Find(seat.Holder) is { } holder && IsSpare(holder));

    /// <summary>The slots that candidates other than spares and these nodes could fill.</summary>
    public int RegularsWithout(IEnumerable<NodeId> nodes) => Processes(CandidatesWithout(nodes).Where(m => !IsSpare(m)));

    public bool CanFillWithout(IEnumerable<NodeId> nodes) => CanFill(CandidatesWithout(nodes));

    /// <summary>Notes the next round's question; true if it is new.</summary>
    public bool Expect(Question? question)
    {
        if (ReferenceEquals(question, _needs.Question))
        {
            return false;
        }

        _needs = new RoundNeeds(rules, question);
        return true;
    }

    /// <summary>Applies the lists of the connected owners. Not called during a round, whose replacement must suit the same owners.</summary>
    public void Review()
    {
        _shortlist = null;
        Member[] allowed = [.. members.Unsorted.Where(IsAllowed)];
        if (_needs.PartiesLead)
        {
            // While named parties are away, others may lead, so that an election can always end.
            Member[] parties = [.. allowed.Where(_needs.Names)];
            if (CanFill(parties))
            {
                allowed = parties;
                _shortlist = [.. parties.Select(m => m.Node)];
            }
        }

        if (!members.Unsorted.Any(m => m.HasList))
        {
            return;
        }

        var lists = new LeaderLists([.. members.Everyone.Where(_needs.MaySelect)], allowed, CanFill);
        var accepted = _needs.LeadersCanHarm ? lists.SharedBy(Quorum(), members.Everyone) : lists.Best(_needs, _relaxedRoundsLeft > 0);
        if (accepted is not null)
        {
            _shortlist = [.. accepted.Select(m => m.Node)];
        }
    }

    public void CountElection()
    {
        _elections++;
        if (_elections > FutileElections)
        {
            _elections = 0;
            _relaxedRoundsLeft = RelaxedRounds;
        }
    }

    public void CountRound(CoordinatorRound round)
    {
        // A round that lacked parties shows that the owners who sat out are needed after all.
        _relaxedRoundsLeft = round.HadTooFew ? 0 : Math.Max(0, _relaxedRoundsLeft - 1);
        if (round.AbortReason is null)
        {
            _elections = 0;
        }
    }

    /// <summary>Whether a party's owner has excluded one of these leaders.</summary>
    public bool Objects(Member party, LeaderSet? leaders)
    {
        if (!party.HasList || leaders is null)
        {
            return false;
        }

        return leaders.Seats.Any(seat => members.Find(seat.Holder) is { } holder && !party.Accepts(holder));
    }

    /// <summary>The wait for owners that the next round needs and that refuse these leaders; null if it can open.</summary>
    public CoordinatorEvent.WaitingForCandidates? Obstacle(LeaderSet? leaders)
    {
        Member[] parties = [.. members.Unsorted.Where(_needs.MaySelect)];
        Member[] objectors = [.. parties.Where(party => Objects(party, leaders))];
        if (objectors.Length == 0 || _needs.IsMetBy(parties.Length - objectors.Length, parties.Length))
        {
            return null;
        }

        var allowed = members.Unsorted.Where(IsAllowed);
        Member[] accepted = [.. allowed.Where(m => objectors.All(owner => owner.Accepts(m)))];
        string owners = Some(objectors.Select(m => m.Name));
        string reason = $"the job needs {owners}, whose policies exclude some of the leaders. {Remedy(objectors, accepted)}";
        return new CoordinatorEvent.WaitingForCandidates(CapacityOf(accepted), rules.EffectiveLeaders) { Reason = reason };
    }

    /// <summary>The wait for enough nodes that may lead.</summary>
    public CoordinatorEvent.WaitingForCandidates Shortage()
    {
        var waiting = new CoordinatorEvent.WaitingForCandidates(Capacity, rules.EffectiveLeaders);
        return CauseOfShortage() is { } cause
            ? waiting with
            {
                Reason = $"{waiting.Processes} processes can lead, and {waiting.Needed} are needed: {cause}",
            }
            : waiting;
    }

    private string Remedy(Member[] objectors, Member[] accepted)
    {
        bool namingHelps = CanFill(accepted) ? _needs.LeadersCanHarm : Processes(accepted) >= rules.EffectiveLeaders;
        if (namingHelps)
        {
            return $"Their lists alone cannot choose this job's leaders: set candidates in the job to {Some(accepted.Select(m => m.Name))}";
        }

        string[] absent = Unmatched(objectors.SelectMany(owner => owner.AcceptedLeaders), members.Unsorted);
        string agree = $"the owners list {rules.EffectiveLeaders} common leaders that are willing and that the job allows";
        return absent.Length > 0 ? $"Start {Some(absent)}, or have {agree}" : $"Have {agree}";
    }

    private static string[] Unmatched(IEnumerable<string> list, IEnumerable<Member> nodes) =>
        [.. list.Except(nodes.SelectMany(m => new[] { m.Name, m.Id }))];

    private string? CauseOfShortage()
    {
        if (_needs.PartiesLead && (rules.NamesCandidates || members.PartyCount < members.Count))
        {
            return "only parties may lead this job. Have enough of them among the candidates of the job and the roster, and start them";
        }

        if (_inRoster.Count > 0 && members.Unsorted.Any(m => m.IsIn(_named) && !m.IsIn(_inRoster)))
        {
            return $"the roster lets only {Some(_inRoster)} lead. Change candidates in the job";
        }

        string[] lacking = Unmatched(_named.Count > 0 ? _named : _inRoster, members.Unsorted.Where(IsAllowed));
        if (lacking.Length > 0)
        {
            string sites = rules.Sites.Count > 0 && lacking.Except(rules.Sites).Any() ? "; one with data must be in the job's sites" : "";
            return $"the candidates {Some(lacking)} are absent or do not lead. Start them, or name others{sites}";
        }

        if (rules.NamesCandidates)
        {
            return "too few candidates are named. Name more, or lower leaders in the job";
        }

        if (Processes(members.Unsorted.Where(IsAllowed)) > Capacity)
        {
            return "nodes without data are only spares. Name them as candidates in the job";
        }

        var unwilling = members.Unsorted.GroupBy(m => m.Incarnation).Where(process => !process.Any(m => m.CanLead));
        string[] names = [.. unwilling.SelectMany(process => process).Select(m => m.Name)];
        return names.Length > 0 ? $"{Some(names)} will not lead. Add nodes that do, or lower leaders in the job" : null;
    }

    /// <summary>All connected sites, or most of the job's sites if authentication keeps a majority from being forged.</summary>
    private int Quorum()
    {
        int sites = Math.Max(members.PartyCount, Math.Max(rules.MinimumNodes, rules.Sites.Count));
        int majority = (sites / 2) + 1;
        return rules.AuthenticatesNodes ? Math.Min(majority, members.PartyCount) : members.PartyCount;
    }

    private bool IsAllowed(Member member)
    {
        if (!member.CanLead || (_needs.PartiesLead && !member.HasData))
        {
            return false;
        }

        return Permits(_named) && Permits(_inRoster);

        bool Permits(HashSet<string> candidates) => candidates.Count == 0 || member.IsIn(candidates);
    }

    private IEnumerable<Member> CandidatesWithout(IEnumerable<NodeId> nodes) => members.Unsorted.Where(Admits).ExceptBy(nodes, m => m.Node);

    private bool CanFill(IEnumerable<Member> candidates) => CapacityOf(candidates, rules.EffectiveLeaders) >= rules.EffectiveLeaders;

    /// <summary>The slots that these nodes could fill. Counting ends at <paramref name="atMost"/>, which keeps joining linear.</summary>
    private int CapacityOf(IEnumerable<Member> candidates, int atMost = int.MaxValue)
    {
        int slots = 0;
        int spares = 0;
        foreach (var member in candidates.DistinctBy(m => m.Incarnation))
        {
            if (slots == atMost)
            {
                break;
            }

            spares += IsSpare(member) ? 1 : 0;
            if (!IsSpare(member) || spares <= MaxSpares)
            {
                slots++;
            }
        }

        return slots;
    }

    /// <summary>One process holds one slot (promise P3).</summary>
    private static int Processes(IEnumerable<Member> nodes) => nodes.DistinctBy(m => m.Incarnation).Count();

    private static string Some(IEnumerable<string> names)
    {
        string[] sorted = [.. names.Order(StringComparer.Ordinal)];
        return string.Join(", ", sorted.Take(NamesShown)) + (sorted.Length > NamesShown ? " and others" : "");
    }
}
