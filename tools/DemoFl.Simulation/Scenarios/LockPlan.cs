namespace DemoFl.Simulation;

/// <summary>Nodes that lock their sums, beside some that do not.</summary>
/// <param name="Changing">The index of a node that lacks locked sums in half of its sessions, or null.</param>
/// <param name="SomeWait">Whether a fifth of the updates wait for acknowledgements, as after a long training.</param>
internal sealed record LockPlan(int? Changing = null, bool SomeWait = true)
{
    /// <summary>Lower seeds keep their scenarios, because mutants and regressions name them.</summary>
    public const ulong FirstSeed = 10_000;

    public static Scenario AddTo(Scenario scenario, SplitMix64 draw)
    {
        scenario = scenario with
        {
            Locks = new LockPlan(draw.OneIn(3) ? draw.Below(scenario.Nodes) : null),
            OlderNodes = draw.OneIn(4) ? scenario.OlderNodes : [],
        };
        scenario = scenario.Evil is not null && draw.OneIn(3) ? WithFalseDeaths(scenario) : scenario;
        return scenario is { Nodes: <= 5, MustFail: false } && draw.OneIn(2) ? WithOnePossibleSet(scenario) : scenario;
    }

    /// <summary>These rounds end too soon for most false replacements, unless the server holds them open and does nothing else.</summary>
    private static Scenario WithFalseDeaths(Scenario scenario) =>
        scenario with
        {
            Evil = new EvilPlan(Tampering.DeclaresDead, [0]) { SecondLives = true },
            Rules = scenario.Rules with { Layout = Layout.Masked, Election = ElectionMode.Appointed },
        };

    private static Scenario WithOnePossibleSet(Scenario scenario) =>
        ScenarioDraw.WithEnoughAttempts(
            scenario with
            {
                Rules = scenario.Rules with { KMin = scenario.Nodes, Fraction = 1 },
                Habits = [.. scenario.Habits.Select(_ => Habit.Diligent)],
            }
        );
}
