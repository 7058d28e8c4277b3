namespace DemoFl.Protocol;

/// <summary>
/// The way to a new term between two rounds (DESIGN section 7, steps 2 and 3): an election for the vacant slots, then everybody's keys with the leaders. Each
/// step has a deadline. What has failed is to be begun anew, under a higher term.
/// </summary>
internal sealed class TermOpening(CoordinatorRules rules, LeaderTerm leaders, Membership members, SplitMix64 randomness, Round nextRound)
{
    private TimeSpan _stepStarted;

    /// <summary><see cref="CoordinatorPhase.Electing"/>, then <see cref="CoordinatorPhase.Keying"/>.</summary>
    public CoordinatorPhase Phase { get; private set; }

    public TimeSpan Deadline { get; private set; }

    /// <summary>Whether a round can open under the new leaders; null while that is not known.</summary>
    public bool? Outcome { get; private set; }

    public void Elect(TimeSpan now, List<CoordinatorEffect> effects)
    {
        leaders.Open(members, nextRound, randomness, effects);
        Enter(CoordinatorPhase.Electing, now, rules.ElectionWindow + LeaderTerm.RecommendationGrace);
        if (leaders.IsElected(timeUp: false))
        {
            AgreeKeys(now, effects);
        }
    }

    /// <summary>Goes one step on, if the state allows.</summary>
    public void Advance(bool ticked, TimeSpan now, List<CoordinatorEffect> effects)
    {
        bool timeUp = ticked && Deadline <= now;
        switch (Phase)
        {
            case CoordinatorPhase.Electing when leaders.ElectionIsVoid(members):
                Outcome = false;
                break;
            case CoordinatorPhase.Electing when leaders.IsElected(timeUp):
                AgreeKeys(now, effects);
                break;
            case CoordinatorPhase.Electing when timeUp:
                leaders.NoteLateCandidates();

                // Who was taken out of a slot that it believes to hold does not come forward for it: all slots are open now.
                leaders.Retire();
                Outcome = false;
                break;
            case CoordinatorPhase.Keying when !leaders.IsIntact(members):
                Outcome = false;
                break;
            case CoordinatorPhase.Keying when KeysAreReady(timeUp):
                effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.KeysReady(
                    leaders.Term, members.KeyedCount, members.Count - members.KeyedCount, now - _stepStarted)));
                Outcome = true;
                break;
            case CoordinatorPhase.Keying when timeUp:
                leaders.NoteLateKeys(members);
                leaders.DistrustKeyless();
                Outcome = false;
                break;
        }
    }

    private void AgreeKeys(TimeSpan now, List<CoordinatorEffect> effects)
    {
        var seated = leaders.Seat(nextRound, effects);
        effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.LeadersSeated(seated, now - _stepStarted)));
        Enter(CoordinatorPhase.Keying, now, rules.KeyDeadline);
    }

    /// <summary>All present nodes, or at the deadline enough of them; always every leader.</summary>
    private bool KeysAreReady(bool timeUp) =>
        leaders.Seated!.Seats.All(s => members.IsKeyed(s.Holder))
        && (timeUp ? members.KeyedPartyCount >= rules.KMin : members.KeyedCount == members.Count);

    private void Enter(CoordinatorPhase phase, TimeSpan now, TimeSpan patience) => (Phase, _stepStarted, Deadline) = (phase, now, now + patience);
}
