namespace DemoFl.Node.Tests.Federations;

/// <summary>Grouped training with real nodes, which reveals only group sums.</summary>
[Slow]
public sealed class GroupsTests
{
    private const int Rounds = 2;

    /// <summary>
    /// One node is Byzantine and the server crashes between two groups. The model follows the honest nodes, and the groups never change.
    /// </summary>
    [Theory]
    [InlineData(Layout.Masked)]
    [InlineData(Layout.Rotating)]
    internal async Task Run_ANodeIsByzantineAndTheServerCrashes_TrainsOnInTheSameGroups(Layout layout)
    {
        await using var federation = await Federation.StartAsync(JobOf(groups: 3, layout, TimeSpan.FromMinutes(5)));
        federation.JoinAll(Enumerable.Range(0, 9).Select(i => i == 4 ? StubTrainer.Moving((_, _) => -0.4f, 100) : StubTrainer.Steady()));
        await federation.StrikeServerAsync(happened => happened is CoordinatorEvent.RoundStarted { Spec.Round.Value: 6 });
        await federation.ReviveServerAsync();
        await federation.CompleteAsync();

        federation.AssertMoved(Rounds);
        var groups = federation
            .Events.All.OfType<CoordinatorEvent.RoundStarted>()
            .Select(e => e.Spec)
            .OfType<RoundSpec>()
            .Select(spec => string.Join(' ', spec.Participants.Select(p => p.Value)))
            .Distinct();
        Assert.Equal(9, groups.SelectMany(group => group.Split(' ')).Count());
        Assert.Empty(federation.Events.All.OfType<CoordinatorEvent.Refused>());
    }

    [Fact]
    public async Task Run_ANodeLeavesForGood_ContinuesWithoutItsGroup()
    {
        await using var federation = await Federation.StartAsync(JobOf(groups: 4, Layout.Masked, TimeSpan.FromMilliseconds(300)));
        var members = federation.JoinAll(12);
        await federation.Events.WhenAsync<CoordinatorEvent.Committed>(e => e.Round.Value == 2);
        await members[7].StopAsync();
        await federation.CompleteAsync();

        federation.AssertMoved(Rounds);
        Assert.Contains(members[7].Id, Assert.Single(federation.Events.All.OfType<CoordinatorEvent.GroupsLost>()).Parties);
    }

    private static Relay.Job JobOf(int groups, Layout layout, TimeSpan patience)
    {
        var rules = Rules.Of(3 * groups, Rounds, layout);
        var job = Rules.JobOf(
            rules with
            {
                Groups = groups,
                MaxConsecutiveAborts = 5,
                Encoding = rules.Encoding with { MinClip = 0.5, MaxClip = 0.5 },
            }
        );
        return job with { Rule = training => new GroupedTraining(training, job.Rules, patience) };
    }
}
