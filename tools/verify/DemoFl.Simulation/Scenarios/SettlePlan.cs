namespace DemoFl.Simulation;

/// <summary>A query, or a job of site functions, whose sites may settle. Some are too small, refuse, come late or never come.</summary>
/// <param name="Small">The indices of the parties that decline as too small.</param>
/// <param name="Refusing">The index of the party that refuses for another reason, or null.</param>
internal sealed record SettlePlan(ValueList<int> Small, int? Refusing)
{
    /// <summary>Lower seeds keep their scenarios, because mutants and regressions name them.</summary>
    public const ulong FirstSeed = 30_000;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);

    /// <summary>Replaces the scenario's task and habits, and keeps its faults.</summary>
    public static Scenario AddTo(Scenario scenario, SplitMix64 draw)
    {
        int[] unwilling = draw.Draw([.. Enumerable.Range(0, scenario.Nodes)], draw.Between(0, 3));
        int? refusing = unwilling is [var first, ..] && draw.OneIn(4) ? first : null;
        var plan = new SettlePlan(new(unwilling.Where(index => index != refusing)), refusing);
        string[] sites = [.. Enumerable.Range(0, scenario.Nodes + draw.Between(0, 2)).Select(Resident.NameOf)];
        bool holdsAnswers = draw.OneIn(2);
        var rules = scenario.Rules with
        {
            Sites = sites,
            MinimumNodes = sites.Length,
            SettleAfter = Wait,
            Fraction = 1,
            Standardize = false,
            OnPartyLost = holdsAnswers ? PartyLossPolicy.Wait : null,
            PartyDeadline = TimeSpan.FromSeconds(30),
            EndsAtRefusal = true,
            MaxConsecutiveAborts = 1000,
        };
        return scenario with
        {
            Rules = rules,
            Settles = plan,
            IsChain = true,
            Parties = holdsAnswers ? new PartyPlan(PartyLossPolicy.Wait) : null,
            Habits = [.. scenario.Habits.Select((_, index) => unwilling.Contains(index) ? Habit.Failing : Habit.Diligent)],
        };
    }

    /// <summary>The party's decline of every round, or null.</summary>
    public Decline? DeclineOf(Resident party)
    {
        if (Small.Contains(party.Index))
        {
            return new Decline(DeclineCause.TooSmall, "its table is too small");
        }

        return party.Index == Refusing ? new Decline(DeclineCause.Refused, "its owner's policy") : null;
    }
}
