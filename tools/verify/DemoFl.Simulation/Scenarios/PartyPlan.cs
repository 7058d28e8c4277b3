namespace DemoFl.Simulation;

/// <summary>The promise across rounds that a scenario is held to.</summary>
/// <param name="Policy">The job's policy. An evil server announces it, and does not follow it.</param>
internal sealed record PartyPlan(PartyLossPolicy Policy)
{
    /// <summary>Lower seeds keep their scenarios, because mutants and regressions name them.</summary>
    public const ulong FirstSeed = 5000;

    /// <summary>Whether every party is there from the start and always answers.</summary>
    public bool IsFaultless { get; init; }

    /// <summary>The round whose revealed sum the server rejects, or null.</summary>
    public Round? RejectedRound { get; init; }

    /// <summary>Whether a party fails in this evaluation alone, so that no training round shows its absence.</summary>
    public bool FailsToEvaluate(Resident party, RoundOrder round) =>
        Policy == PartyLossPolicy.Continue
        && !IsFaultless
        && party.Index == 0
        && round is RoundSpec { Details: { Purpose: RoundPurpose.Evaluation, Index: 2 } };

    public static Scenario AddTo(Scenario scenario, SplitMix64 draw)
    {
        if (scenario.Evil is not null)
        {
            return draw.OneIn(4) ? scenario with { Parties = new PartyPlan(PartyLossPolicy.Wait) } : scenario;
        }

        var plan = new PartyPlan(draw.OneIn(2) ? PartyLossPolicy.Wait : PartyLossPolicy.Continue)
        {
            RejectedRound = draw.OneIn(3) ? new Round((ulong)draw.Between(1, 3)) : null,
        };
        var rules = scenario.Rules with { OnPartyLost = plan.Policy, PartyDeadline = TimeSpan.FromMinutes(2) };
        if (plan.Policy == PartyLossPolicy.Wait)
        {
            // A late party can answer the roll call of a frozen server, and would then miss every other round.
            var habits = scenario.Habits.Select(habit => habit == Habit.Late ? Habit.Failing : habit);
            var waiting = scenario with { Parties = plan, Rules = rules with { Fraction = 1 }, Habits = [.. habits] };
            return ScenarioDraw.WithEnoughAttempts(waiting);
        }

        if (scenario.Leadership != LeaderPlan.None || !draw.OneIn(4))
        {
            return scenario with { Parties = plan, Rules = rules };
        }

        return scenario with
        {
            Parties = plan with { IsFaultless = true },
            Rules = rules with { MinimumNodes = scenario.Nodes, Fraction = 0.5, Rounds = 6, MaxConsecutiveAborts = 20 },
            Habits = [.. scenario.Habits.Select(_ => Habit.Diligent)],
            LateJoiners = 0,
            Swarm = Swarm.None,
        };
    }
}
