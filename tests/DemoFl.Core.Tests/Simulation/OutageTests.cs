namespace DemoFl.Simulation.Tests;

/// <summary>Rounds of 30 minutes with the default deadlines. <c>scripts/verify simulate --outages</c> runs more of them.</summary>
[Slow]
public sealed class OutageTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Run_AllSitesOfflineForThreeHours_LosesNoTrainingAndNoSite(bool restartsServer)
    {
        var outage = new Outage(TimeSpan.FromMinutes(50), TimeSpan.FromHours(3), Node: null, restartsServer);
        var scenario = OutagePlan.ScenarioOf(seed: 1, rounds: 2, isPatient: true) with { Outages = new OutagePlan([outage]) };

        var outcome = (scenario with { Nodes = 6, Habits = [.. new Habit[6]], Rules = scenario.Rules with { MinimumNodes = 6 } }).Ran();

        Assert.Equal([6, 6], outcome.Reports.OfType<CoordinatorEvent.Committed>().Select(c => c.Intersection));
        Assert.Equal(outcome.Training.All, outcome.Training.Committed);
    }

    [Fact]
    public void Run_DrawnOutages_EveryJobFinishesAndLosesLessThanWithoutKeptTraining()
    {
        var before = OutageCampaign.Run(0, 4, rounds: 2, isPatient: false);
        var after = OutageCampaign.Run(0, 4, rounds: 2, isPatient: true);

        Assert.Empty(after.Failures);
        Assert.True(after.LostTraining < before.LostTraining, $"{after.LostTraining} against {before.LostTraining}");
    }
}
