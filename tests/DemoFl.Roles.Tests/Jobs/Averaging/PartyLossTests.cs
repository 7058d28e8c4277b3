using DemoFl.Coordinator.Definitions;
using DemoFl.Node;

namespace DemoFl.Jobs.Tests;

/// <summary>The key <c>on-party-lost</c>, with a real server and real nodes.</summary>
[Slow]
public sealed class PartyLossTests : FolderTests
{
    private const string Wait = "on-party-lost=wait";
    private const string Continue = "on-party-lost=continue";

    [Fact]
    public async Task Wait_PartyLostAndServerRestarted_SumsOnlyTheFixedSet()
    {
        var gate = new Gate(new Round(2));
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, Wait, "parties=4", "rounds=3"));
        federation.JoinAll(3);
        var west = JoinWest(federation, gate.Trainer());
        await federation.Events.WhenAsync<CoordinatorEvent.Committed>();
        var struck = federation.StrikeServerAsync(happened => happened is CoordinatorEvent.WaitingForParties);
        await west.StopAsync();
        await struck;

        await federation.ReviveServerAsync();
        var newcomer = StubTrainer.Steady();
        federation.Join("late", newcomer);
        await federation.Events.WhenAsync<CoordinatorEvent.Warning>(m => m.Diagnostic is { Code: "party-left-out", Subject: "late" });
        JoinWest(federation, StubTrainer.Steady());
        await federation.CompleteAsync();

        Assert.All(federation.Events.All.OfType<CoordinatorEvent.Committed>(), round => Assert.Equal(4, round.Intersection));
        Assert.Empty(newcomer.Calls);
    }

    [Fact]
    public async Task Wait_SiteRefusesTheRollCall_FailsAndNamesIt()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, Wait, "parties=4", "rounds=2"));
        federation.JoinAll(3);
        var refusing = new NodePolicy(PartyRule: (_, _) => new PartyRefusal("no", "no"));
        federation.Join("west", StubTrainer.Steady(), options => options with { Policy = refusing });

        string outcome = await federation.FinishAsync(succeeded: false);

        Assert.Contains("the job needs west", outcome, StringComparison.Ordinal);
        Assert.Empty(federation.Events.All.OfType<CoordinatorEvent.Committed>());
    }

    [Fact]
    public async Task Wait_SurplusSiteRefusesTheRollCall_ContinuesWithoutIt()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, Wait, "parties=3", "rounds=2"));
        var refusing = new NodePolicy(PartyRule: (_, _) => new PartyRefusal("no", "no"));
        federation.Join("west", StubTrainer.Steady(), options => options with { Policy = refusing });
        federation.JoinAll(3);

        await federation.CompleteAsync();

        Assert.Equal([3, 3], federation.Events.All.OfType<CoordinatorEvent.Committed>().Select(round => round.Intersection));
    }

    [Fact]
    public async Task Wait_SiteRefusesTheRollCallAndAnySitesWillDo_ContinuesWithoutIt()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, Wait, "parties=4", "rounds=2", "sites=any"));
        federation.JoinAll(3);
        var refusing = new NodePolicy(PartyRule: (_, _) => new PartyRefusal("no", "no"));
        federation.Join("west", StubTrainer.Steady(), options => options with { Policy = refusing });

        await federation.CompleteAsync();

        Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Aborted>());
        Assert.Equal(["west"], federation.Events.All.OfType<CoordinatorEvent.Dropped>().Select(dropped => dropped.Name));
        Assert.Equal(["west"], SubjectsOf(federation, "party-left-out"));
    }

    [Theory]
    [InlineData(3, 1)]
    [InlineData(2, 0)]
    public async Task Wait_SomeSitesWithoutValidationData_EvaluatesOnlyIfKMinHaveSome(int validators, int evaluations)
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, Wait, "parties=4", "rounds=1", "evaluate-every=1"));
        federation.JoinAll(Enumerable.Range(0, 4).Select(site => new ValidatingTrainer(10, MetricSource.Training, site < validators)));

        await federation.CompleteAsync();

        var evaluated = federation.Events.All.OfType<CoordinatorEvent.Evaluated>().Select(round => round.Totals.Evaluated);
        Assert.Equal(Enumerable.Repeat(30UL, evaluations), evaluated);
    }

    [Fact]
    public async Task Continue_PartyFails_TellsTheAnalystAndOnlyThatOwner()
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, Continue, "parties=4", "rounds=3"));
        federation.JoinAll(3);
        JoinWest(federation, StubTrainer.Moving((round, _) => round.Value < 2 ? StubTrainer.Step : float.NaN, 100));

        await federation.CompleteAsync();
        await Task.WhenAll(federation.Members.Select(member => member.Completion));

        Assert.Equal(["west"], SubjectsOf(federation, "party-exposed"));
        var told = Assert.Single(federation.Log.All, line => line.Text.Contains("this site's update", StringComparison.Ordinal));
        Assert.Contains("west", told.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("k-min=3", false, 0, PartyLossPolicy.Wait)]
    [InlineData("rounds=3", false, 0, PartyLossPolicy.Groups)]
    [InlineData("k-min=3 fraction=0.9", false, 0, PartyLossPolicy.Groups)]
    [InlineData("k-min=3 on-party-lost=continue", false, 0, PartyLossPolicy.Continue)]
    [InlineData("k-min=3", false, 1, PartyLossPolicy.Continue)]
    [InlineData("fraction=0.9", false, 1, null)]
    [InlineData("k-min=3 layout=plain", false, 0, null)]
    [InlineData("k-min=3", true, 0, null)]
    [InlineData("k-min=3 party-deadline=1m", true, 0, PartyLossPolicy.Wait)]
    [InlineData("party-deadline=1m", true, 0, PartyLossPolicy.Groups)]
    [InlineData(Wait, true, 0, PartyLossPolicy.Wait)]
    internal void Choice_JobHostAndEarlierCommits_DecideThePolicy(string keys, bool isLocal, int commits, PartyLossPolicy? expected)
    {
        var progress = new RunProgress(default, default, default, commits, default, new Sharing.ClipState(0.5, 0), null, null);

        Assert.Equal(expected, PartyLossChoice.Of(ExternalJob.Of(1, keys.Split(' ')), progress, isLocal));
    }

    [Theory]
    [InlineData(false, 0, PartyLossPolicy.Continue)]
    [InlineData(false, 1, PartyLossPolicy.Continue)]
    [InlineData(true, 0, PartyLossPolicy.Wait)]
    [InlineData(true, 1, PartyLossPolicy.Groups)]
    internal void Choice_StoredRun_KeepsItsRule(bool isFixed, int group, PartyLossPolicy expected)
    {
        var record = new PartyRecord(new([new RecordedParty(default, "north") { Group = group }])) { IsFixed = isFixed };
        var progress = new RunProgress(default, default, default, 1, default, new Sharing.ClipState(0.5, 0), null, null);

        Assert.Equal(expected, PartyLossChoice.Of(ExternalJob.Of(1), progress with { Parties = record }, isLocalRun: false));
    }

    [Theory]
    [InlineData(6, 6, 60)]
    [InlineData(6, 5, 0)]
    [InlineData(5, 4, 40)]
    public async Task Groups_ASiteLacksValidationData_ShowsTheMetricOnlyWithOneGroup(int sites, int validators, ulong examples)
    {
        await using var federation = await Federation.StartAsync(ExternalJob.Of(1, $"parties={sites}", "rounds=1", "evaluate-every=1"));
        federation.JoinAll(Enumerable.Range(0, sites).Select(site => new ValidatingTrainer(10, MetricSource.Training, site < validators)));

        await federation.CompleteAsync();

        Assert.Equal(examples, Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Evaluated>()).Totals.Evaluated);
        Assert.Equal(examples == 0, SubjectsOf(federation, "metric-withheld").Contains("loss"));
    }

    [Fact]
    public void Make_PartyDeadlineForAJobThatDoesNotWait_IsRefused()
    {
        var refused = Assert.Throws<SettingsException>(() => ExternalJob.Of(1, Continue, "party-deadline=1m"));

        Assert.Contains("the job waits for no party", refused.Message, StringComparison.Ordinal);
        Assert.Equal(TimeSpan.FromMinutes(1), ExternalJob.Of(1, "party-deadline=1m").Rules.PartyDeadline);
    }

    private static IEnumerable<string> SubjectsOf(Federation federation, string code) =>
        federation.Events.All.OfType<CoordinatorEvent.Warning>().Where(m => m.Diagnostic.Code == code).Select(m => m.Diagnostic.Subject);

    private DemoFl.Tests.Member JoinWest(Federation federation, ITrainer trainer) =>
        federation.Join("west", trainer, options => options with { Key = IdentityKey.LoadOrCreate(Folder["west.key"]), CanLead = false });
}
