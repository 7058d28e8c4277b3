namespace DemoFl.Simulation.Tests;

/// <summary>A party that exceeds a limit costs one round, and no privacy.</summary>
[Slow]
public class OverflowTests
{
    [Theory]
    [InlineData(Layout.Masked, false)]
    [InlineData(Layout.Masked, true)]
    [InlineData(Layout.Rotating, false)]
    [InlineData(Layout.Rotating, true)]
    internal void Run_PartyOverflows_NextRoundCommitsAndTheOracleHolds(Layout layout, bool colludes)
    {
        var calm = Scenarios.Calm(nodes: 8, leaders: 3, layout);
        var scenario = calm with
        {
            Rules = calm.Rules with
            {
                Rounds = 8,
                Options = new TrainingOptions(LocalUpdate.Tensors.Length) { Wide = LocalUpdate.Wide },
            },
            Exact = new ExactPlan(SurgeOdds: 1, Validators: 0),

            // Two colluding leaders would withhold their digests from each other, and abort rounds.
            Evil = colludes ? new EvilPlan(Tampering.None, [0]) : null,
        };

        var outcome = scenario.Ran();

        Assert.True(outcome.Succeeded, outcome.Reason);
        var overflows = outcome.Reports.OfType<CoordinatorEvent.Aborted>().ToArray();
        Assert.All(overflows, aborted => Assert.True(aborted.IsOverflow, aborted.Reason));
        Assert.Equal(default, Assert.Single(outcome.Reports.OfType<CoordinatorEvent.Calibrated>()).Round);
        var committed = outcome.Reports.OfType<CoordinatorEvent.Committed>().Select(c => c.Round).ToArray();
        Assert.All(overflows, overflow => Assert.Contains(overflow.Round.Next, committed));
        Assert.NotEmpty(overflows);

        // The oracle does not examine the overflow of a colluding party.
        Assert.InRange(outcome.Tally.Of("views of an overflow and its repeat"), colludes ? 1 : overflows.Length, overflows.Length);
    }
}
