namespace DemoFl.Simulation;

/// <summary>Leaders lock their sums. Without this plan, they upload them separately, as for sums that stay secret.</summary>
/// <param name="SomeWait">Whether a fifth of the updates wait for acknowledgements, as after a long training.</param>
internal sealed record LockPlan(bool SomeWait = true)
{
    /// <summary>Lower seeds keep their scenarios, because mutants and regressions name them.</summary>
    public const ulong FirstSeed = 10_000;

    public static Scenario AddTo(Scenario scenario, SplitMix64 draw)
    {
        scenario = scenario with { Locks = new LockPlan() };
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
