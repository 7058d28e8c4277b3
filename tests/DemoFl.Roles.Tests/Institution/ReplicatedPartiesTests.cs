using DemoFl.Institution.Tests.Alliances;
using DemoFl.Institution.Tests.Servers;

namespace DemoFl.Institution.Tests;

/// <summary>A run's fixed parties survive a failover.</summary>
[Slow]
public sealed class ReplicatedPartiesTests
{
    [Fact]
    public async Task Cluster_FailoverAndANewcomer_KeepsTheFixedSet()
    {
        var gate = new Gate(new Round(2));
        var rules = Rules.Of(nodes: 3, rounds: 3) with { OnPartyLost = PartyLossPolicy.Wait };
        await using var cluster = ServerCluster.Of(3, Rules.JobOf(rules));
        await cluster.StartAllAsync();
        cluster.Join(3, gate.Trainer);
        await cluster.Servers[0].AgreesOnAsync(1);
        int dead = cluster.Coordinator;
        await cluster.Servers[dead].StopAsync();
        int[] left = [.. Enumerable.Range(0, 3).Except([dead])];

        var newcomer = StubTrainer.Steady();
        cluster.Join(1, () => newcomer);
        var logs = left.Select(server => cluster.Servers[server].Coordinated);
        await await Task.WhenAny(logs.Select(log => log.WhenAsync<CoordinatorEvent.Warning>(m => m.Diagnostic.Code == "party-left-out")));
        gate.Open();
        await cluster.CompleteAsync(left);

        Assert.Empty(newcomer.Calls);
    }

    [Fact]
    public async Task Institutions_CoordinatorLost_WaitForItsParty()
    {
        var gate = new Gate(new Round(2));
        var rules = Alliance.Rules(rounds: 3) with { OnPartyLost = PartyLossPolicy.Wait };
        await using var alliance = await Alliance.StartAsync(4, rules, _ => gate.Trainer());
        await Task.WhenAll(alliance.Members.Select(member => member.AgreesOnAsync(1)));
        int dead = alliance.CoordinatorOf(0, 1, 2, 3);
        await alliance.Members[dead].StopAsync();
        gate.Open();

        var others = alliance.Members.Where(member => member != alliance.Members[dead]);
        await await Task.WhenAny(others.Select(member => member.Coordinated.WhenAsync<CoordinatorEvent.WaitingForParties>()));
        await alliance.StartAsync(dead);
        await alliance.CompleteAsync();

        var rounds = alliance.Members.SelectMany(member => member.Coordinated.All).OfType<CoordinatorEvent.Committed>();
        Assert.All(rounds, round => Assert.Equal(4, round.Intersection));
    }
}
