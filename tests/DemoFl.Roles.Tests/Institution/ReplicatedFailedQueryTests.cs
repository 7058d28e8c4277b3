using System.Text;
using DemoFl.Institution.Tests.Alliances;
using DemoFl.Institution.Tests.Servers;

namespace DemoFl.Institution.Tests;

/// <summary>A failed query's sums can hold the small counts for which it was refused, so no member keeps them.</summary>
[Slow]
public sealed class ReplicatedFailedQueryTests
{
    private const int Rounds = 2;
    private const string Start = "0";

    private static readonly TimeSpan Patience = Timeouts.Hang;

    private readonly RunningTotal _query = new(Rounds) { Succeeds = false };

    [Fact]
    public async Task Institutions_QueryFails_KeepNoSumAndAskAgainAfterARestart()
    {
        await using var alliance = await Alliance.StartAsync(3, _ => JobOf(Alliance.Rules(Rounds)), _ => StubTrainer.Steady());
        foreach (var member in alliance.Members)
        {
            Assert.Equal((false, "summed"), await member.Institution.Completion.WaitAsync(Patience));
            Assert.Equal([Start], member.Checkpoints().Values.Select(Encoding.UTF8.GetString));
            Assert.Null(member.Institution.NewestCheckpoint);
        }

        await Task.WhenAll(alliance.Members.Select(member => member.StopAsync()));
        _query.Succeeds = true;
        await Task.WhenAll(Enumerable.Range(0, 3).Select(alliance.StartAsync));
        await alliance.CompleteAsync();

        Assert.All(alliance.Members, member => Assert.Equal("0+6+6", File.ReadAllText(member.Institution.NewestCheckpoint!)));
    }

    [Fact]
    public async Task Institution_WhoseNodeMissesTheFailure_EndsByTheLog()
    {
        await using var alliance = await Alliance.StartAsync(3, _ => JobOf(Alliance.Rules(Rounds)), _ => StubTrainer.Steady());
        var deaf = alliance.Members[0];
        deaf.AtNode = _ => HangAfterTheLastRound(deaf.NodeEvents.All, until: alliance.Members[1].Institution.Completion);

        var (succeeded, reason) = await deaf.Institution.Completion.WaitAsync(Patience);
        deaf.AtNode = null;

        Assert.False(succeeded);
        Assert.StartsWith("the query has failed", reason, StringComparison.Ordinal);
        Assert.Equal([Start], deaf.Checkpoints().Values.Select(Encoding.UTF8.GetString));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Institution_ThatWasDown_KeepsNoEarlierSumWhenItReturns(bool succeeds)
    {
        _query.Rounds = 1;
        _query.Succeeds = true;
        await using var alliance = await Alliance.StartAsync(4, _ => JobOf(Alliance.Rules(Rounds)), _ => StubTrainer.Steady());
        await alliance.CompleteAsync();
        await Task.WhenAll(alliance.Members.Select(member => member.StopAsync()));
        var absent = alliance.Members[3];
        string earlier = Assert.Single(absent.Checkpoints().Keys);

        _query.Rounds = Rounds;
        _query.Succeeds = succeeds;
        await Task.WhenAll(Enumerable.Range(0, 3).Select(alliance.StartAsync));
        await alliance.Members[0].NodeEvents.WhenAsync<NodeEvent.RoundEnded>(ended => ended is ({ Value: > 1 }, null));
        await alliance.StartAsync(3);

        Assert.Equal(succeeds, (await absent.Institution.Completion.WaitAsync(Patience)).Succeeded);
        Assert.NotEqual(earlier, Assert.Single(absent.Checkpoints().Keys));
    }

    [Fact]
    public async Task Cluster_QueryFails_KeepsNoSumAndAsksAgainAfterARestart()
    {
        await using var cluster = ServerCluster.Of(3, JobOf(Rules.Of(nodes: 3, Rounds)));
        cluster.Subjects[RunningTotal.Subject] = new RunningTotal.Party(1);
        await cluster.StartAllAsync();
        cluster.Join(3);
        foreach (var server in cluster.Servers)
        {
            Assert.Equal((false, "summed"), await server.Server.Completion.WaitAsync(Patience));
            Assert.Equal([Start], Directory.GetFiles(server.Folder, "round-*", SearchOption.AllDirectories).Select(File.ReadAllText));
            Assert.Null(server.Server.NewestCheckpoint);
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.StopAsync()));
        await Task.WhenAll(cluster.Servers.Select(server => server.StopAsync()));
        _query.Succeeds = true;
        cluster.Subjects[RunningTotal.Subject] = new RunningTotal.Party(2);
        await cluster.StartAllAsync();
        cluster.Join(3);
        await cluster.CompleteAsync(0, 1, 2);

        Assert.All(cluster.Servers, server => Assert.Equal("0+6+6", File.ReadAllText(server.Server.NewestCheckpoint!)));
    }

    private static void HangAfterTheLastRound(IEnumerable<NodeEvent> events, Task until)
    {
        if (events.Count(happened => happened is NodeEvent.RoundEnded(_, null)) == Rounds)
        {
            until.Wait(Patience);
        }
    }

    private Job JobOf(CoordinatorRules rules) =>
        Job.Of("totals", _query, new SubjectState(Encoding.UTF8.GetBytes(Start)), 1, rules) with
        {
            Traits = new("query", HasModel: false, RunsBetweenRounds: false),
        };
}
