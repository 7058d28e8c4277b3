using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>The coordinator's view of one term after another: the open election, the seated leaders and their key offers.</summary>
internal sealed class LeaderTerm(CoordinatorRules rules, Candidacy candidacy, Term lastTerm)
{
    /// <summary>
    /// Rounds that one key offer may serve: a node that joins must be able to step its ratchets from the offer's first round to the present one,
    /// and a channel reaches 4,096 rounds.
    /// </summary>
    public const ulong MaxRounds = 4_000;

    /// <summary>For recommendations to travel once the window is over.</summary>
    public static readonly TimeSpan RecommendationGrace = TimeSpan.FromSeconds(2);

    private readonly SortedDictionary<int, SignedOffer> _offers = [];
    private readonly Dictionary<Seat, (LossCause Cause, string Reason)> _vacated = [];
    private readonly HashSet<NodeId> _distrusted = [];
    private readonly HashSet<NodeId> _silent = [];

    /// <summary>The members that the open election has asked to stand, and that have not answered.</summary>
    private readonly HashSet<NodeId> _asked = [];
    private LeaderElection? _election;
    private LeaderSet? _last;
    private readonly HashSet<NodeId> _passedOver = [];
    private Seat? _relieved;
    private bool _retired;
    private Round _firstRound;

    public Term Term { get; private set; } = lastTerm;

    /// <summary>L; null while another set is elected.</summary>
    public LeaderSet? Seated { get; private set; }

    /// <summary>The seats that are held. Between two sets, a seat is held by who keeps it in the election.</summary>
    public ImmutableArray<Seat> Held => Seated?.Seats ?? _election?.Kept ?? [];

    /// <summary>The nodes whose answer was missing at the latest deadline of an election, of keys or of heartbeats.</summary>
    public ImmutableArray<NodeId> Overdue { get; private set; } = [];

    public Seat? HeldBy(NodeId node) => Held.FirstOrDefault(s => s.Holder == node);

    /// <summary>
    /// Opens the next term. Leaders that are there and have given no reason against it keep their seats, and their channels with everyone; where nobody
    /// is known to be gone, all slots are filled anew.
    /// </summary>
    public void Open(Membership members, Round nextRound, SplitMix64 randomness, List<CoordinatorEffect> effects)
    {
        var last = Seated ?? _last;
        ImmutableArray<Seat> kept = _retired ? [] : [.. last?.Seats.Where(s => Stays(s, members) && Reaches(s, nextRound)) ?? []];
        if (kept.Length == rules.EffectiveLeaders)
        {
            kept = [];
        }

        bool othersCan = candidacy.RegularsWithout(_passedOver.Union(_distrusted)) >= rules.EffectiveLeaders;
        HashSet<NodeId> passedOver = othersCan ? [.. _passedOver] : [];
        _passedOver.Clear();
        (_last, Seated, _relieved, _retired) = (last, null, null, false);
        Elect(members.Everyone, kept, m => !passedOver.Contains(m.Node), members, randomness, effects);
    }

    /// <summary>Opens a term that fills one slot of the open round's set with a node that has keys with all the others. L stays seated until then.</summary>
    public void OpenReplacement(Round round, Slot slot, Membership members, SplitMix64 randomness, List<CoordinatorEffect> effects)
    {
        var lost = Seated!.Seats[slot.Index];
        Elect(
            members.Keyed, [.. Seated.Seats.Where(s => s != lost)], m => members.IsKeyed(m.Node) && m.Node != lost.Holder, members, randomness, effects,
            new ServerMessage.Paused(round, Term.Next, slot));
    }

    /// <summary>Whether a candidate of another process than the seated ones could take the lost slot (promise P3).</summary>
    public bool CanReplace(Seat lost, Membership members)
    {
        var seats = Seated!.Seats;
        bool takesSpare = candidacy.SparesIn(seats.Remove(lost)) < candidacy.MaxSpares;
        return members.Keyed.Any(m => candidacy.Admits(m) && (takesSpare || !candidacy.IsSpare(m))
            && seats.All(s => s == lost ? s.Holder != m.Node : s.Incarnation != m.Incarnation));
    }

    /// <summary>No leaders until the next election: who arrives meanwhile is told of none.</summary>
    public void Dismiss()
    {
        (_election, _last, Seated) = (null, null, null);
        _offers.Clear();
    }

    /// <summary>Whether the node leads, or did before the election that is under way.</summary>
    public bool HasLed(NodeId node) => (Seated ?? _last)?.SeatOf(node) is not null;

    /// <summary>The seat that a node has now; between two sets, one that it may keep.</summary>
    public Seat? SeatNow(NodeId node, Membership members) => (Seated ?? _last)?.SeatOf(node) is { } seat && Stays(seat, members) ? seat : null;

    public void OnDeparture(NodeId node)
    {
        _silent.Remove(node);
        _asked.Remove(node);
        _election?.Withdraw(node);
    }

    /// <summary>A recommendation or a vote.</summary>
    public void OnSaid(Member member, NodeMessage message)
    {
        _silent.Remove(member.Node);
        _asked.Remove(member.Node);
        _election?.OnSaid(member, message);
    }

    /// <summary>Whether the open election has filled every vacant slot; <paramref name="timeUp"/>: nobody is waited for any more.</summary>
    public bool IsElected(bool timeUp) => _election?.Decide(timeUp) ?? false;

    /// <summary>A holder that kept its seat in the open election has gone since: what is elected would be incomplete.</summary>
    public bool ElectionIsVoid(Membership members) => _election is { } election && election.Kept.Any(s => !Stays(s, members));

    /// <summary>The set that the complete election makes; ends the election.</summary>
    public LeaderSet Elected()
    {
        var elected = _election!.Seat();
        _election = null;
        return elected;
    }

    /// <summary>Seats what was elected between rounds, and tells everybody.</summary>
    public LeaderSet Seat(Round nextRound, List<CoordinatorEffect> effects)
    {
        (_firstRound, Seated) = (nextRound, Elected());
        foreach (var seat in Seated.Seats.Where(s => s.Since == Term))
        {
            _offers.Remove(seat.Slot.Index);
        }

        _vacated.Clear();
        effects.Add(new CoordinatorEffect.Seat(Seated));
        effects.Add(new CoordinatorEffect.Broadcast(new ServerMessage.LeadersAnnounced(Seated, nextRound)));
        return Seated;
    }

    /// <summary>Seats the set of a replacement that every survivor has agreed to.</summary>
    public void Adopt(LeaderSet next, SignedOffer offer)
    {
        Seated = next;
        _offers[offer.Offer.Slot.Index] = offer;
    }

    /// <summary>Keeps the one offer a seat may make; publishes all of them when the last is in.</summary>
    public void OnOffer(NodeId node, SignedOffer signed, List<CoordinatorEffect> effects)
    {
        var offer = signed.Offer;
        if (Seated?.SeatOf(node) is not { } seat || !seat.Made(offer) || seat.Since != Term)
        {
            return;
        }

        if (offer.FirstRound != _firstRound)
        {
            Vacate(node, LossCause.Distrusted, "its key offer starts at another round");
        }
        else if (_offers.TryAdd(seat.Slot.Index, signed) && _offers.Count == Seated.Seats.Length)
        {
            effects.Add(new CoordinatorEffect.Broadcast(new ServerMessage.OffersPublished(Term, [.. _offers.Values])));
        }
    }

    /// <summary>Tells who arrives in the middle of a term what it missed, so that it can take part from the next round on.</summary>
    public void Welcome(Member member, Round nextRound, List<CoordinatorEffect> effects)
    {
        if (Seated is null)
        {
            _election?.Welcome(member, effects);
            return;
        }

        effects.Add(new CoordinatorEffect.Send(member.Node, new ServerMessage.LeadersAnnounced(Seated, nextRound)));
        if (_offers.Count == Seated.Seats.Length)
        {
            effects.Add(new CoordinatorEffect.Send(member.Node, new ServerMessage.OffersPublished(Seated.Term, [.. _offers.Values])));
        }
    }

    /// <summary>A holder that joined again has lost its channels, and one that is silent or refuses a round its use.</summary>
    public void Vacate(NodeId node, LossCause cause, string reason)
    {
        if (HeldBy(node) is { } seat)
        {
            _vacated.TryAdd(seat, (cause, reason));
        }
    }

    /// <summary>A holder that answers no more. It may be connected still: until it speaks, nobody counts on its coming forward.</summary>
    public void LoseSilent(NodeId node, string reason)
    {
        if (HeldBy(node) is { } seat && _vacated.TryAdd(seat, (LossCause.Silent, reason)))
        {
            _silent.Add(node);
            Overdue = [node];
        }
    }

    /// <summary>Records who has kept the open election from filling its slots in time.</summary>
    public void NoteLateCandidates() => Overdue = [.. _asked];

    /// <summary>Records who has kept the keys from being ready in time. Nobody can have keys while a leader's offer is missing.</summary>
    public void NoteLateKeys(Membership members)
    {
        Overdue = [.. Seated!.Seats.Where(seat => !_offers.ContainsKey(seat.Slot.Index)).Select(seat => seat.Holder)];
        if (Overdue.IsEmpty)
        {
            Overdue = [.. members.Everyone.Select(member => member.Node).Where(node => !members.IsKeyed(node))];
        }
    }

    /// <summary>This node leads no more, as long as enough others can.</summary>
    public void Distrust(NodeId node, string reason)
    {
        _distrusted.Add(node);
        Vacate(node, LossCause.Distrusted, reason);
    }

    /// <summary>A round was aborted: who was lost in it does not win the next election, if enough others can. A broken connection is no crime beyond that.</summary>
    public void PassOverLost(Membership members) => _passedOver.UnionWith(Lost(members).Select(l => l.Seat.Holder));

    /// <summary>
    /// The time for keys is over: who has offered none for its seat is not waited for again, and those that are new in theirs, one of which may have
    /// confirmed nobody, do not win the next election if enough others can.
    /// </summary>
    public void DistrustKeyless()
    {
        _passedOver.UnionWith(Seated!.Seats.Where(s => s.Since == Term).Select(s => s.Holder));
        foreach (var seat in Seated!.Seats.Where(s => !_offers.ContainsKey(s.Slot.Index)))
        {
            Distrust(seat.Holder, "it offered no keys in time");
        }
    }

    /// <summary>Ends the term of all its leaders without blaming anybody in particular.</summary>
    public void Retire() => _retired = true;

    /// <summary>Takes the longest-serving holder out of its slot, and out of the next election if others can lead.</summary>
    public Seat Relieve()
    {
        var seat = Seated!.Seats.MinBy(s => (s.Since.Value, s.Slot.Index))!;
        _relieved = seat;
        _passedOver.Add(seat.Holder);
        return seat;
    }

    /// <summary>Whether the seated leaders' keys can serve a round of this number.</summary>
    public bool Reaches(Round round) => rules.EffectiveLeaders == 0 || (Seated?.Seats.All(s => Reaches(s, round)) ?? false);

    public bool IsIntact(Membership members) => rules.EffectiveLeaders == 0 || (!_retired && (Seated?.Seats.All(s => Stays(s, members)) ?? false));

    public IEnumerable<(Seat Seat, LossCause Cause, string Reason)> Lost(Membership members) =>
        from seat in Held
        let loss = Loss(seat, members)
        where loss is not null
        select (seat, loss.Value.Cause, loss.Value.Reason);

    public void ReportLost(Membership members, List<CoordinatorEffect> effects)
    {
        foreach (var (seat, cause, reason) in Lost(members))
        {
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.LeaderLost(Term, seat.Slot, seat.Holder, reason, cause)));
        }
    }

    /// <summary>Vacates the seats of nodes that are no candidates any more, and of spares that are not needed. Between rounds only.</summary>
    public void ReviewSeats(Membership members)
    {
        candidacy.Review();
        int spares = SparesNeeded();
        foreach (var holder in Held.Where(seat => Stays(seat, members)).Select(seat => members.Find(seat.Holder)!))
        {
            if (!candidacy.Admits(holder))
            {
                Vacate(holder.Node, LossCause.Distrusted, "the job or the owners' policies ask for other leaders");
            }
            else if (candidacy.IsSpare(holder) && spares == 0)
            {
                Vacate(holder.Node, LossCause.Distrusted, "it is a spare, and a site can lead again");
            }
            else if (candidacy.IsSpare(holder))
            {
                spares--;
            }
        }
    }

    private int SparesNeeded() =>
        Math.Clamp(rules.EffectiveLeaders - candidacy.RegularsWithout(_distrusted.Union(_silent)), 0, candidacy.MaxSpares);

    private bool Stays(Seat seat, Membership members) => seat != _relieved && Loss(seat, members) is null;

    private (LossCause Cause, string Reason)? Loss(Seat seat, Membership members) => _vacated.TryGetValue(seat, out var loss) ? loss
        : members.Find(seat.Holder)?.Incarnation != seat.Incarnation ? (LossCause.Disconnected, "its connection ended")
        : null;

    private bool Reaches(Seat seat, Round round) =>
        _offers.TryGetValue(seat.Slot.Index, out var signed) && seat.Made(signed.Offer) && round.Value < signed.Offer.FirstRound.Value + MaxRounds;

    private void Elect(
        IReadOnlyList<Member> candidates, ImmutableArray<Seat> kept, Func<Member, bool> eligible, Membership members, SplitMix64 randomness,
        List<CoordinatorEffect> effects, ServerMessage.Paused? pause = null)
    {
        Term = Term.Next;
        bool choosy = candidacy.CanFillWithout(_distrusted.Union(_silent));
        int forSpares = (pause is null ? SparesNeeded() : candidacy.MaxSpares) - candidacy.SparesIn(kept);
        bool MayLead(Member m) =>
            eligible(m) && candidacy.Admits(m) && (forSpares > 0 || !candidacy.IsSpare(m)) && !(choosy && _distrusted.Contains(m.Node));
        var vacant = new Vacancies(rules, Term, kept, MayLead) { IsSpare = candidacy.IsSpare, ForSpares = forSpares };
        _election = rules.Election switch
        {
            ElectionMode.Appointed => new AppointedElection(vacant, candidates, randomness),
            ElectionMode.Voted => new VotedElection(vacant, _silent),
            _ => new FirstElection(vacant),
        };
        _asked.Clear();
        if (rules.Election != ElectionMode.Appointed)
        {
            _asked.UnionWith(candidates.Where(vacant.AreOpenTo).Select(member => member.Node));
        }

        effects.Add(new CoordinatorEffect.Journal(new JournalEntry.TermOpened(Term)));
        effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.ElectionStarted(Term)));
        if (pause is not null)
        {
            effects.Add(new CoordinatorEffect.Broadcast(pause));
        }

        _election.Open(members, effects);
    }
}
