namespace DemoFl.Protocol;

/// <summary>Finds the timer that ends a coordinator's wait for nodes. It changes no state.</summary>
internal sealed class WaitTimers(Gathering gathering, ExpectedSites expected, RunParties parties, RunState run, RoundPace pace)
{
    public CoordinatorWait Of(CoordinatorPhase phase, CoordinatorEvent? lack)
    {
        var wait = new CoordinatorWait(phase, lack);
        if (run.Deadline is { } absence)
        {
            return wait with { Deadline = absence, Then = run.EndsWithoutParties ? WaitEnd.Ends : WaitEnd.Continues };
        }

        return (phase, lack) switch
        {
            (CoordinatorPhase.Gathering, CoordinatorEvent.WaitingForNodes) => WhileGathering(wait),
            (CoordinatorPhase.Awaiting, CoordinatorEvent.WaitingForNodes) => wait with
            {
                Deadline = parties.RollCallDeadline,
                Then = gathering.HasFewest ? WaitEnd.Continues : WaitEnd.NeedsFewer,
            },
            (CoordinatorPhase.Regrouping, _) => wait with { Deadline = pace.Deadline },
            (CoordinatorPhase.BackingOff or CoordinatorPhase.InRound, _) => wait with
            {
                Deadline = run.OutageDeadline,
                Then = WaitEnd.Ends,
            },
            _ => wait,
        };
    }

    /// <summary>Three waits follow each other: for a number of parties, for the expected sites, and for the roll call.</summary>
    private CoordinatorWait WhileGathering(CoordinatorWait wait)
    {
        var gathered = gathering.IsEnough ? expected.Deadline : gathering.Deadline + expected.ComingWait;
        var deadline = gathered + parties.ComingRollCallWait;
        if (gathering.HasFewest)
        {
            return wait with { Deadline = deadline };
        }

        return gathering.WantsMoreThanFewest ? wait with { Deadline = deadline, Then = WaitEnd.NeedsFewer } : wait;
    }
}
