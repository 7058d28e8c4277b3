using DemoFl.Chaos.Oracle;
using DemoFl.Chaos.Processes;
using DemoFl.Chaos.Scenarios;

namespace DemoFl.Chaos.Tests;

/// <summary>A few scenarios on real processes. <c>scripts/chaos/all</c> runs all of them.</summary>
[Slow]
public sealed class ProcessTests(ITestOutputHelper output)
{
    /// <summary>For a machine with much else to do: nothing here takes a tenth of it by itself.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>
    /// RunTests, ClusterDemoTests and JobQueueTests already kill a leader and a coordinator, and empty a disk. AllianceTests inject the
    /// faults of "institutions", which also bounds wall time and so runs only in <c>scripts/chaos/all</c>.
    /// </summary>
    public static TheoryData<string> Quick => [.. Registry.Quick.Select(s => s.Name).Except(["kill-leader", "servers", "institutions"])];

    [UnixTheory]
    [MemberData(nameof(Quick))]
    public async Task Run_QuickScenario_IsAsExpected(string name)
    {
        var scenario = Registry.Quick.Single(s => s.Name == name);
        var told = new StringWriter();

        var results = await scenario.RunAsync(new Workshop(TestedProgram.Path, told, Patience), CancellationToken.None);

        output.WriteLine(told.ToString());
        Assert.NotEmpty(results);
        Assert.All(results, r => Assert.True(r.Ok, r.Happened));
    }

    [UnixFact]
    public async Task Facts_ThreeOfFourNodesLeft_CheckRoundsWithoutAClosingRecord()
    {
        var workshop = new Workshop(TestedProgram.Path, TextWriter.Null, Patience);
        var job = new Dictionary<string, string> { ["heartbeat"] = "10s" };
        var plan = new FederationPlan { Nodes = 4, Clips = false, Continues = true, Job = job };
        await using var federation = await ProcessFederation.StartAsync(workshop, plan, CancellationToken.None);
        await federation.WholeCommitAsync(0, CancellationToken.None);
        string lost = federation.Followers.Single();
        int from = federation.Events.Now;

        await federation.KillAsync(lost);
        var first = await federation.ServerSaysAsync(from, "roundStarted", CancellationToken.None, e => (int)e.Line["parties"]! == 3);
        var later = await federation.CommitAsync(from, CancellationToken.None, first.Round!.Value + 2);
        var facts = federation.Facts();

        var journal = JournalFile.Read(Path.Combine(federation.RunFolder, "journal"));
        Assert.DoesNotContain(journal, record => record.RoundClosing?.Round == later.Round);
        Assert.Empty(facts.Wrong);
        Assert.Equal(federation.Nodes.Except([lost]), facts.Committed.Single(commit => commit.Round == later.Round).Parties);
        federation.Succeeded();
    }
}
