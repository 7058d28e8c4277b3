namespace DemoFl.Simulation.Tests;

/// <summary>Promise P15: sums over whole groups.</summary>
[Slow]
public class GroupTests
{
    [Fact]
    [Trait("Seeds", "Shifted")]
    public void Run_FixedSeeds_IsolateNobodyUnlessOwnersAgree()
    {
        var tally = new Tally();
        for (int seed = 0; seed < Effort.Of(100, 2000); seed++)
        {
            var history = GroupSimulations.Run((ulong)TestSeeds.First + (ulong)seed);
            Assert.True(history.Violation is null, $"{history}");
            tally.Add(history.Tally);
        }

        string[] reached = ["sums without a group that dropped out", "evaluations in groups", "requests for changed sites or groups"];
        Assert.All(reached, name => Assert.NotEqual(0, tally.Of(name)));
    }

    [Fact]
    public void ExposedWith_RandomGroupsOfTwoJobs_AreTheSitesThatLinearAlgebraIsolates()
    {
        var draw = new SplitMix64(1);
        NodeId[] sites = [.. Enumerable.Range(0, 12).Select(_ => new NodeId(draw.Next256()))];
        HashSet<bool> outcomes = [];
        for (int trial = 0; trial < 200; trial++)
        {
            var view = new RunView();
            var first = JobOf(view);
            var second = JobOf(view);

            HashSet<NodeId> isolated = [.. view.Candidates(3).Where(site => view.Isolates(site, 3))];

            Assert.Equal(isolated, second.ExposedWith(first).ToHashSet());
            outcomes.Add(isolated.Count > 0);
        }

        Assert.Equal(2, outcomes.Count);

        SiteSet JobOf(RunView view)
        {
            var own = draw.Draw(sites, draw.Between(3, sites.Length));
            var groups = own.Index().GroupBy(site => site.Index % (own.Length / 3), site => site.Item).ToList();
            groups.ForEach(group => view.Add([.. group]));
            var labels = own.OrderBy(site => site.Value).Select(site => groups.FindIndex(group => group.Contains(site)));
            return new SiteSet(default, own, SiteSetKind.Invited, kMin: 3) { Groups = new(labels) };
        }
    }

    [Theory]
    [InlineData(5, "5")]
    [InlineData(6, "3 3")]
    [InlineData(8, "4 4")]
    [InlineData(10, "4 3 3")]
    public void Split_Sites_GivesGroupsOfKToTwiceKLessOneInAnyOrder(int count, string sizes)
    {
        var draw = new SplitMix64(2);
        NodeId[] sites = [.. Enumerable.Range(0, count).Select(_ => new NodeId(draw.Next256()))];

        var groups = PartyGroups.Split(sites, k: 3).ToArray();

        Assert.Equal(sizes, string.Join(' ', groups.CountBy(member => member.Group).Select(group => group.Value)));
        Assert.Equal(groups, PartyGroups.Split(draw.Draw(sites, count), k: 3));
    }

    [Fact]
    public void Run_PartyIsLost_FinishesWithoutItsGroupAndNamesIt()
    {
        var scenario = InGroups(nodes: 7);
        var federation = new Federation(scenario with { Rules = scenario.Rules with { Rounds = 12 } });
        federation.Events.At(TimeSpan.FromSeconds(3), () => federation.Population.Kill(process: 6, forGood: true));

        var outcome = federation.Run();

        var last = outcome.Reports.OfType<CoordinatorEvent.Committed>().Last();
        var dropped = outcome.Reports.OfType<CoordinatorEvent.Dropped>().Where(party => party.Round == last.Round).ToList();
        Assert.True(outcome.Succeeded, outcome.Reason);
        Assert.Equal(7 - last.Intersection, dropped.Count);
        Assert.Equal(["node-06"], dropped.Where(party => party.Cause != OutCause.GroupIncomplete).Select(party => party.Name));
    }

    [Fact]
    public void Run_ASiteWaitsForItsOwner_OpensNoRoundWithoutItsGroup()
    {
        var scenario = InGroups(nodes: 7);
        var federation = new Federation(scenario with { Rules = scenario.Rules with { Rounds = 12 } });
        federation.Events.At(TimeSpan.FromSeconds(3), () =>
        {
            federation.Server.Step(new CoordinatorInput.SiteQueued(true));
            federation.Population.Residents[6].PartitionedUntil = TimeSpan.FromSeconds(15);
            federation.Population.Kill(process: 6, forGood: false);
        });

        var rounds = federation.Run().Reports.OfType<CoordinatorEvent.RoundStarted>();

        Assert.All(rounds, round => Assert.Equal(7, round.Spec.Participants.Length));
    }

    [Theory]
    [InlineData(2, 4)]
    [InlineData(3, 7)]
    public void Run_Newcomers_TakePartOnceTheyAreK(int newcomers, int lastSum)
    {
        var scenario = InGroups(nodes: 4 + newcomers);

        var outcome = (scenario with { LateJoiners = newcomers, Rules = scenario.Rules with { MinimumNodes = 4, Rounds = 30 } }).Ran();

        var sums = outcome.Reports.OfType<CoordinatorEvent.Committed>().Select(round => round.Intersection).ToArray();
        Assert.Equal((4, lastSum), (sums[0], sums[^1]));
    }

    [Fact]
    public void Run_EveryGroupLosesAParty_WaitsAndEndsAtTheDeadline()
    {
        var scenario = InGroups(nodes: 6);
        var federation = new Federation(scenario with { Rules = scenario.Rules with { Rounds = 30, MaxConsecutiveAborts = 3 } });
        Resident[] byId = [.. federation.Population.Residents.OrderBy(resident => resident.Id.Value)];
        federation.Events.At(TimeSpan.FromSeconds(3), () => federation.Population.Kill(byId[0].Process, forGood: true));
        federation.Events.At(TimeSpan.FromSeconds(5), () => federation.Population.Kill(byId[^1].Process, forGood: true));

        string reason = federation.Run().Reason;

        string names = string.Join(", ", new[] { byId[0].Name, byId[^1].Name }.Order(StringComparer.Ordinal));
        Assert.StartsWith($"a party was absent for longer than party-deadline ({names})", reason, StringComparison.Ordinal);
    }

    private static Scenario InGroups(int nodes)
    {
        var calm = Scenarios.Calm(nodes);
        return calm with
        {
            Rules = calm.Rules with { OnPartyLost = PartyLossPolicy.Groups, PartyDeadline = TimeSpan.FromSeconds(20) },
            Groups = new GroupPlan(new GroupHistory(calm.Rules.KMin, ownersAgree: false, new Tally()), GroupAttack.None),
        };
    }
}
