using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class JobLoopTests
{
    /// <summary>The roll call and the sampling in groups read the job's own values. A smaller number would fix fewer parties.</summary>
    [Fact]
    public void AfterTurn_WithFewerParties_KeepsTheJobsPartiesAndDeadline()
    {
        var rules = Some.Rules(nodes: 6, rounds: 2) with { PartyDeadline = TimeSpan.FromHours(1) };

        var resumed = JobLoop.AfterTurn(rules, parties: 5, TimeSpan.FromSeconds(8));

        Assert.Equal((6, TimeSpan.FromHours(1)), (resumed.MinimumNodes, resumed.PartyDeadline));
        Assert.Equal((true, 5, TimeSpan.FromSeconds(8)), (resumed.GathersOnResume, resumed.PreviousParties, resumed.GatheringPatience));
    }
}
