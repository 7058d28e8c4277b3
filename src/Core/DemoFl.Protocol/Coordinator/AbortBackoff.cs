using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// Exponential backoff between aborted rounds. For a party that does not report its recovery (<see cref="PartyOutages"/>), the round after
/// each pause is the probe. The pauses between aborts that count towards the run's limit double up to a fixed last one: their sum does
/// not depend on that limit.
/// </summary>
internal sealed class AbortBackoff(CoordinatorRules rules)
{
    private const int MaxDoublings = 20;

    /// <summary>A shorter pause is skipped.</summary>
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan LastWithoutFault = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan FirstAfterFault = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LastAfterFault = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestInOutage = TimeSpan.FromMinutes(5);

    private ImmutableArray<CoordinatorEvent.Refused> _faults = [];
    private TimeSpan? _outageSince;

    /// <summary>The end of the current pause; null if a round may open.</summary>
    public TimeSpan? Deadline { get; private set; }

    /// <summary>The aborts that did not count, since the run last made progress.</summary>
    public int Outages { get; private set; }

    /// <summary>The time of the first of those aborts, or null.</summary>
    public TimeSpan? OutageSince => _outageSince;

    /// <summary>Ends the pause on time, or when a faulty party's node has restarted.</summary>
    public void Step(CoordinatorInput input, TimeSpan now)
    {
        if (Deadline <= now || (input is CoordinatorInput.NodeArrived arrived && _faults.Any(fault => fault.Node == arrived.Node)))
        {
            Deadline = null;
        }
    }

    /// <summary>
    /// Whether an abort is exempt from the limit. Such a round lacked k_min, so no leader was asked for its sum.
    /// </summary>
    public bool IsOutage(CoordinatorRound round, Question question)
    {
        if (rules.Backoff is not { } backoff)
        {
            return false;
        }

        bool waitsForLostParty = rules.FixesParties && question.Without is not null;
        bool mayWait = backoff.WaitsForOutages || waitsForLostParty;
        bool hasNoise = rules.Noise is not null || round.Spec.Noise is not null;
        bool hasFallback = question.Until is not null || question.Without?.Then is NextStep.Ask;
        return mayWait && !hasNoise && !hasFallback && !FaultsOf(round, DeclineKind.Outage).IsEmpty;
    }

    /// <summary>Whether the outage has lasted as long as a required party may be absent.</summary>
    public bool HasOutlasted(Abandonment without, TimeSpan now) => now - _outageSince >= without.Patience;

    /// <summary>Pauses after an abort for which <see cref="IsOutage"/> holds.</summary>
    public void AfterOutage(CoordinatorRound round, int aborts, Abandonment? without, TimeSpan now, List<CoordinatorEffect> effects)
    {
        _outageSince ??= now;
        var since = _outageSince.Value;
        var pause = Min(FirstAfterFault * (1 << Math.Min(Outages++, MaxDoublings)), LongestInOutage);
        pause = without is null ? pause : Min(pause, since + without.Patience - now);
        _faults = FaultsOf(round, DeclineKind.Outage);
        Deadline = now + pause;
        effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.WaitingForRecovery(_faults, pause, null) { Aborts = aborts }));
    }

    /// <summary>Pauses after any other abort, which is the <paramref name="aborts"/>th in a row.</summary>
    public void AfterAbort(CoordinatorRound round, int aborts, TimeSpan now, List<CoordinatorEffect> effects)
    {
        if (rules.Backoff is null || aborts == 0)
        {
            return;
        }

        int left = rules.MaxConsecutiveAborts - aborts;
        _faults = FaultsOf(round, DeclineKind.Failure);
        var pause = (_faults.IsEmpty ? LastWithoutFault : LastAfterFault) / (1 << Math.Min(left - 1, MaxDoublings));
        if (!_faults.IsEmpty)
        {
            pause = pause < FirstAfterFault ? FirstAfterFault : pause;
            effects.Add(new CoordinatorEffect.Report(new CoordinatorEvent.WaitingForRecovery(_faults, pause, left) { Aborts = aborts }));
        }

        // A single abort, such as by a lost leader, is repeated at once.
        Deadline = !_faults.IsEmpty || (aborts > 1 && pause >= Shortest) ? now + pause : null;
    }

    /// <summary>Starts afresh, because the run has made progress.</summary>
    public void Reset()
    {
        _faults = [];
        _outageSince = null;
        Deadline = null;
        Outages = 0;
    }

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    /// <summary>The declines of at least this kind, if the round lacked k_min and would reach it once they end; otherwise none.</summary>
    private ImmutableArray<CoordinatorEvent.Refused> FaultsOf(CoordinatorRound round, DeclineKind least)
    {
        var faults = ImmutableArray.CreateBuilder<CoordinatorEvent.Refused>();
        int hopeful = round.Spec.Participants.Length;
        foreach (var party in round.HadTooFew ? round.Spec.Participants : [])
        {
            switch (round.AbsenceOf(party))
            {
                case (OutCause.Declined, _) when rules.Backoff!.Classify(round.DeclineOf(party)) >= least:
                    faults.Add(round.DeclineOf(party).ToEvent(round.Spec.Round, party));
                    break;
                case (OutCause.Declined or OutCause.Late, _):
                    hopeful--;
                    break;
            }
        }

        return hopeful >= round.Spec.KMin ? faults.ToImmutable() : [];
    }
}
