namespace DemoFl.Simulation.Tests;

/// <summary>Promise P12, over several jobs on the same sites.</summary>
[Slow]
public class ServiceTests
{
    [Fact]
    [Trait("Seeds", "Shifted")]
    public void Run_FixedSeeds_IsolateNobodyInSilence()
    {
        var tally = new Tally();
        for (int seed = 0; seed < Effort.Of(60, 1000); seed++)
        {
            var service = ServiceSimulations.Run((ulong)TestSeeds.First + (ulong)seed);
            Assert.True(service.Violation is null, $"{service}");
            tally.Add(service.Tally);
        }

        string[] reached =
        [
            "close pairs of sets judged",
            "requests for changed sites",
            "jobs that yielded to another",
            "answers to queries",
            "crashes of a single server",
            "failovers",
            "jobs deleted",
            "exposures that the service reported",
        ];
        Assert.All(reached, name => Assert.NotEqual(0, tally.Of(name)));
    }
}
