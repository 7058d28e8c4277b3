using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Nodes that know each other beforehand elect their leaders by votes (DESIGN section 8).</summary>
public sealed class VotedLeadersTests
{
    private const int Nodes = 4;

    /// <summary>Whoever has not heard of enough candidates votes when its time is up. Here nobody's time passes: every vote is for nodes that were heard.</summary>
    [Fact]
    public async Task Run_ByVotes_SeatsThoseThatTheNodesHaveHeard()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(Nodes, rounds: 2) with { Election = ElectionMode.Voted });
        IdentityKey[] keys = [.. Enumerable.Range(0, Nodes).Select(_ => IdentityKey.Create())];
        for (int i = 0; i < Nodes; i++)
        {
            var (key, trainer) = (keys[i], StubTrainer.Steady());
            federation.Join($"n-{i}", trainer, o => o with { Key = key, Peers = [.. keys.Where(k => k != key).Select(IdOf)] }, new FakeTimeProvider());
        }

        await federation.CompleteAsync();

        var leaders = Assert.Single(federation.Events.All.OfType<CoordinatorEvent.LeadersSeated>()).Leaders;
        Assert.Equal((new Term(1), 3), (leaders.Term, leaders.Seats.Length));
        Assert.All(leaders.Seats, s => Assert.Contains(s.Holder, keys.Select(IdOf)));
    }

    private static NodeId IdOf(IdentityKey key) => new(new Hash256(key.Id.Span));
}
