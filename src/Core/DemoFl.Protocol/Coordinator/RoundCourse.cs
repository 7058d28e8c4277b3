namespace DemoFl.Protocol;

/// <summary>
/// The open round at the coordinator and what becomes of it when leaders are lost (DESIGN section 7). A round that has a lost leader's sum already goes on
/// without it; else one slot can be filled anew while the round waits, and whatever goes beyond that ends the round.
/// </summary>
internal sealed class RoundCourse(
    CoordinatorRules rules, LeaderTerm leaders, Membership members, RunParties parties, LastingRefusals refusals, SplitMix64 randomness)
{
    private readonly Attendance _attendance = new(members, needsKeys: rules.EffectiveLeaders > 0, rules.Sites)
    {
        IsLeftOut = parties.DoesWithout,
    };

    private CoordinatorRound? _round;
    private LeaderReplacement? _reorganisation;

    public RoundOrder? Spec => _round?.Spec;

    /// <summary>When the host must tick next for the round's sake.</summary>
    public TimeSpan? Deadline => _reorganisation?.Deadline ?? _round?.Deadline;

    /// <summary>The round has all it needs from others; nobody's absence changes it any more.</summary>
    public bool DiskAtWork => _round is { Stage: RoundStage.Committing };

    /// <summary>A round is open or has ended and waits to be concluded.</summary>
    public bool IsOpen => _round is not null;

    /// <summary>While a slot is being filled anew, offers, agreements and refusals are about that.</summary>
    public bool IsReorganising => _reorganisation is not null;

    public RoundStanding? Standing => _round?.Standing;

    public (NodePart Part, OutCause? Cause, string? Why) PartOf(NodeId node) => _round?.PartOf(node) ?? (NodePart.Idle, null, null);

    public bool Awaits(Seat leader) => _round?.Awaits(leader) ?? false;

    public void Open(RoundOrder spec, Question question, TimeSpan usual, TimeSpan now, List<CoordinatorEffect> effects)
    {
        spec = parties.Announce(spec, effects);
        spec = spec with { HasChecksum = !rules.SumsStaySecret, CodeTerms = spec.Delivery.HasLeaders ? rules.CodeTerms : null };
        spec = spec with { Path = PathOf(spec, question) };
        refusals.Open(spec, question);
        _round = new CoordinatorRound(spec, rules, parties, leaders.Seated, now, usual) { Refusals = refusals };
        _round.Open(effects);
        _attendance.Open(spec, parties.InIncompleteGroups);
        if (spec.Path != ReleasePath.Immediate && leaders.Seated is not null)
        {
            _round.BeginEarlyAttempt(effects);
        }
    }

    /// <summary>Goes on with the round that an earlier process of the run was closing.</summary>
    public void TakeUp(UnfinishedRound unfinished, TimeSpan now, List<CoordinatorEffect> effects)
    {
        _round = new CoordinatorRound(unfinished, rules, parties, now);
        _round.TakeUp(now, effects);
    }

    /// <summary>The leader that a party says does not answer it, when it says so for the first time; null otherwise.</summary>
    public Seat? Complain(NodeId party, NodeMessage.HolderSilent complaint) =>
        complaint.Round == Spec?.Round && leaders.Seated?.Seats.ElementAtOrDefault(complaint.Slot.Index) is { } leader && _round!.Complaints.Add(party, leader)
            ? leader
            : null;

    public void OnSaid(NodeId node, NodeMessage message, List<CoordinatorEffect> effects) => _reorganisation?.OnSaid(node, message, effects);

    public void Step(CoordinatorInput input, TimeSpan now, List<CoordinatorEffect> effects)
    {
        _round?.Step(input, now, effects);
        if (_round is { Stage: not RoundStage.Ended } round)
        {
            LoseLeaders(round, now, effects);
            if (_reorganisation is { } reorganisation)
            {
                Advance(round, reorganisation, timeUp: input is CoordinatorInput.Tick && reorganisation.Deadline <= now, now, effects);
            }
        }
    }

    public void Abort(string reason) => _round?.Abort(reason);

    /// <summary>The round, if it is over; it is open no more then, and its leaders have answered for it.</summary>
    public CoordinatorRound? TakeEnded(List<CoordinatorEffect> effects)
    {
        if (_round is not { Stage: RoundStage.Ended } ended)
        {
            return null;
        }

        (_round, _reorganisation) = (null, null);
        _attendance.Close(ended, effects);
        Judge(ended);
        if (ended.AbortReason is null)
        {
            refusals.Clear();
        }

        return ended;
    }

    private ReleasePath PathOf(RoundOrder spec, Question question)
    {
        if (rules.SumsStaySecret || !spec.Admits(ReleasePath.Locked, leaders.Seated))
        {
            return ReleasePath.Separate;
        }

        bool isImmediate = spec.Admits(ReleasePath.Immediate, leaders.Seated) && parties.CountsAsReleased(spec, question);
        return isImmediate ? ReleasePath.Immediate : ReleasePath.Locked;
    }

    /// <summary>Who made a round fail does not lead the next one, if enough others can; where nobody can say who it was, all slots are open.</summary>
    private void Judge(CoordinatorRound ended)
    {
        if (ended.AbortReason is not null)
        {
            leaders.PassOverLost(members);
        }

        foreach (var culprit in ended.Culprits)
        {
            leaders.Distrust(culprit.Holder, "the round failed because it did not answer or objected");
        }

        // With keys, nodes that have none might make the difference.
        bool keysAreMissing = ended.HadTooFew && members.KeyedPartyCount < members.PartyCount;
        if (ended.LeadersAreSuspect || keysAreMissing)
        {
            leaders.Retire();
        }
    }

    private void LoseLeaders(CoordinatorRound round, TimeSpan now, List<CoordinatorEffect> effects)
    {
        Seat[] lost = [.. leaders.Lost(members).Select(l => l.Seat)];
        if (lost.All(s => round.HasSumOf(s.Slot)) || (lost is [var known] && known.Slot == _reorganisation?.Slot))
        {
            return;
        }

        if (_reorganisation is not null || lost.Length > 1)
        {
            round.Abort("another leader was lost before the first one's slot was filled");
        }
        else if (!CanFillAnew(round, lost[0]))
        {
            round.Abort("a leader was lost");
        }
        else
        {
            leaders.ReportLost(members, effects);
            round.Pause(now);
            _reorganisation = new LeaderReplacement(rules, round.Spec, lost[0].Slot, leaders, members, randomness, now);
            _reorganisation.Elect(now, effects);
        }
    }

    private bool CanFillAnew(CoordinatorRound round, Seat lost) =>
        rules.Care.OnLoss == LossPolicy.Reseal && rules.EffectiveLeaders > 1 && round.Replacements < LeaderCare.MaxReplacements && round.CanReorganise
        && leaders.CanReplace(lost, members);

    private void Advance(CoordinatorRound round, LeaderReplacement reorganisation, bool timeUp, TimeSpan now, List<CoordinatorEffect> effects)
    {
        reorganisation.Advance(timeUp, now, effects);
        if (reorganisation.Failure is { } failure)
        {
            round.Abort(failure);
        }
        else if (reorganisation.Outcome is { } outcome)
        {
            _reorganisation = null;
            leaders.Adopt(outcome.Leaders, outcome.Offer);
            members.ForgetKeys();
            effects.Add(new CoordinatorEffect.Seat(outcome.Leaders));
            effects.Add(new CoordinatorEffect.Broadcast(outcome));
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.Replaced(
                outcome.Round, outcome.Leaders.Term, reorganisation.Slot, outcome.Offer.Offer.Holder, now - reorganisation.StartedAt)));
            round.Resume(outcome.Leaders, now, effects);
        }
    }
}
