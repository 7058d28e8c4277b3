namespace DemoFl.Simulation.Tests;

/// <summary>Promise P11 for runs whose sites may settle.</summary>
[Slow]
public class SettleTests
{
    [Fact]
    [Trait("Seeds", "Shifted")]
    public void Run_FixedSeeds_SettleOnceWithoutSmallAndAbsentSites()
    {
        var tally = new Tally();
        var seeds = Enumerable.Range(TestSeeds.First, Effort.Of(400, 4000)).Select(seed => SettlePlan.FirstSeed + (ulong)seed);
        foreach (var scenario in seeds.Select(ScenarioDraw.From).Where(scenario => scenario.Settles is not null))
        {
            var run = Simulations.Run(scenario);
            Assert.True(run.Violation is null, $"{run}");
            tally.Add(run.Tally);
        }

        string[] reached = ["sets settled without a small site", "sets settled without an absent site", "sets settled after all had come"];
        Assert.All(reached, name => Assert.NotEqual(0, tally.Of(name)));
    }
}
